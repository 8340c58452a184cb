/** The multicast test of {@code fastdp verify}. */
@NullMarked
package io.fastdp.multicast.verify;

import org.jspecify.annotations.NullMarked;
