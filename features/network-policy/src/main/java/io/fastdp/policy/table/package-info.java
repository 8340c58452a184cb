/**
 * The desired content of nftables as immutable values: a {@link io.fastdp.policy.table.Table} of sets and chains, and
 * the {@link io.fastdp.policy.table.TableDiff} between two tables as changes in an order that the kernel accepts.
 */
@NullMarked
package io.fastdp.policy.table;

import org.jspecify.annotations.NullMarked;
