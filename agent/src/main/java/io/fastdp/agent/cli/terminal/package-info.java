/** What all commands share: their syntax, argument parsing, the output streams and exit statuses. */
@NullMarked
package io.fastdp.agent.cli.terminal;

import org.jspecify.annotations.NullMarked;
