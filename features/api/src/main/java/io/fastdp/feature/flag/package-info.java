/** The launch flags, which the command line and the features share. */
@NullMarked
package io.fastdp.feature.flag;

import org.jspecify.annotations.NullMarked;
