/** Collections for tables that have an entry for each container of a cluster, and must therefore be small. */
@NullMarked
package io.fastdp.base.collect;

import org.jspecify.annotations.NullMarked;
