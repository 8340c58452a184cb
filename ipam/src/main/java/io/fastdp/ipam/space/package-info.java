/** Which addresses of one peer are free, and what of them it gives away. Pure. */
@NullMarked
package io.fastdp.ipam.space;

import org.jspecify.annotations.NullMarked;
