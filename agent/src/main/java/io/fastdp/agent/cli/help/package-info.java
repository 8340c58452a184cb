/**
 * The descriptions of the commands, for {@code --help}, the shell completion and {@code docs/reference/commands.md}.
 * A command that runs does not load them.
 */
@NullMarked
package io.fastdp.agent.cli.help;

import org.jspecify.annotations.NullMarked;
