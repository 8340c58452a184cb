/** Checks policies against the flow history, and for rules that will not last. */
@NullMarked
package io.fastdp.flows.check;

import org.jspecify.annotations.NullMarked;
