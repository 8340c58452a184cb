/**
 * Reads and deletes the kernel's conntrack entries for network policies: to check new policies against existing
 * connections, and to terminate connections that are no longer allowed.
 */
@NullMarked
package io.fastdp.policy.conntrack;

import org.jspecify.annotations.NullMarked;
