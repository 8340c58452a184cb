/** The registry of the agent's nftables tables, and the type that installs, audits and repairs one (ADR 59). */
@NullMarked
package io.fastdp.firewall.table;

import org.jspecify.annotations.NullMarked;
