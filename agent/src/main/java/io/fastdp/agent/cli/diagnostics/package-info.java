/** Commands that diagnose the network: doctor, trace, capture, verify, events and bundle. */
@NullMarked
package io.fastdp.agent.cli.diagnostics;

import org.jspecify.annotations.NullMarked;
