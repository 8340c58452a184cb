/** Fixtures for direct routing, which tell by the frames on the lab's switch whether packets use the tunnel. */
@NullMarked
package io.fastdp.tests.lab.direct;

import org.jspecify.annotations.NullMarked;
