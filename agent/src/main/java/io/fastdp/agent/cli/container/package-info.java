/** The commands that attach containers to the network and manage their addresses. */
@NullMarked
package io.fastdp.agent.cli.container;

import org.jspecify.annotations.NullMarked;
