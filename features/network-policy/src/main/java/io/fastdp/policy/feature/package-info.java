/** Connects network policies to the agent: their flags, status, HTTP paths and commands. */
@NullMarked
package io.fastdp.policy.feature;

import org.jspecify.annotations.NullMarked;
