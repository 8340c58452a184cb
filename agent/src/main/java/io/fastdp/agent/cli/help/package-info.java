/**
 * The descriptions of the commands. They are the one source of {@code --help}, of the usage that follows a wrong
 * argument, of the shell completion and of {@code docs/reference/commands.md}.
 */
@NullMarked
package io.fastdp.agent.cli.help;

import org.jspecify.annotations.NullMarked;
