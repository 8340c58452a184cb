/**
 * The command line: launch flags, sub-commands, and the only place that reads the environment. Begin at {@link
 * io.fastdp.controller.cli.Main}.
 */
@NullMarked
package io.fastdp.controller.cli;

import org.jspecify.annotations.NullMarked;
