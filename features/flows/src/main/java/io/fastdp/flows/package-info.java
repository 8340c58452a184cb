/** Records which workloads connect to which (ADR 76). Start at {@link io.fastdp.flows.FlowRecorder}. */
@NullMarked
package io.fastdp.flows;

import org.jspecify.annotations.NullMarked;
