/** The agent's configuration as one immutable record of small records. */
@NullMarked
package io.fastdp.controller.config;

import org.jspecify.annotations.NullMarked;
