/**
 * IGMP and MLD: their messages, and the table that derives a node's group memberships from them. It uses no clocks,
 * threads or I/O.
 */
@NullMarked
package io.fastdp.multicast.membership;

import org.jspecify.annotations.NullMarked;
