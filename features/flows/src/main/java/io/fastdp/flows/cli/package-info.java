/** The command {@code fastdp flows}, and how commands get the history. */
@NullMarked
package io.fastdp.flows.cli;

import org.jspecify.annotations.NullMarked;
