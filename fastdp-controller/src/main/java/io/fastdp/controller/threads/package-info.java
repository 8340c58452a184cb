/** How the agent starts its threads and hands values from one to another. */
@NullMarked
package io.fastdp.controller.threads;

import org.jspecify.annotations.NullMarked;
