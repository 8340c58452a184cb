/**
 * The random fault test: plans, their steps, and what generates and runs them. Start at {@code StepType}, which lists
 * all steps.
 */
@NullMarked
package io.fastdp.tests.lab.faultplan;

import org.jspecify.annotations.NullMarked;
