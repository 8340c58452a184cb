/** Connects multicast snooping and the multicast diagnostics to the agent and the command line. */
@NullMarked
package io.fastdp.multicast.feature;

import org.jspecify.annotations.NullMarked;
