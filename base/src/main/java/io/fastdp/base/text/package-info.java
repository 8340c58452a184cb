/** Helpers for the messages that people read. */
@NullMarked
package io.fastdp.base.text;

import org.jspecify.annotations.NullMarked;
