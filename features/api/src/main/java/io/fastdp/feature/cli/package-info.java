/** The syntax, arguments, help and output of commands. */
@NullMarked
package io.fastdp.feature.cli;

import org.jspecify.annotations.NullMarked;
