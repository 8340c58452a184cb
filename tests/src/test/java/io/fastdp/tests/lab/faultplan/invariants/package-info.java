/** What must hold once the faults of a plan have ended. {@code Checker} lists all invariants. */
@NullMarked
package io.fastdp.tests.lab.faultplan.invariants;

import org.jspecify.annotations.NullMarked;
