/** Derives network policies from the flow history. */
@NullMarked
package io.fastdp.flows.suggest;

import org.jspecify.annotations.NullMarked;
