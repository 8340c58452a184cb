/** Plans the end-to-end tests of a run, and distributes them over concurrent labs. Start at {@code TestRun}. */
@NullMarked
package io.fastdp.tests.queue;

import org.jspecify.annotations.NullMarked;
