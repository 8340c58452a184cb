/** Runs the same seeded traffic over different paths, and records what applications and conntrack see of it. */
@NullMarked
package io.fastdp.tests.lab.differential;

import org.jspecify.annotations.NullMarked;
