/** What an optional feature implements, and what it may use of its agent. */
@NullMarked
package io.fastdp.feature;

import org.jspecify.annotations.NullMarked;
