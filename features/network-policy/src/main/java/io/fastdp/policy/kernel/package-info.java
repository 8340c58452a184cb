/**
 * Writes the tables of network policies to nftables and reads them back ({@link io.fastdp.policy.kernel.KernelTables}).
 */
@NullMarked
package io.fastdp.policy.kernel;

import org.jspecify.annotations.NullMarked;
