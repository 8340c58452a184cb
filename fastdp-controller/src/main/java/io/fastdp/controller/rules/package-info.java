/**
 * The host's packet filter rules, masquerading among them. {@link io.fastdp.controller.rules.HostRules} decides which
 * are wanted, and is pure. {@link io.fastdp.controller.rules.HostRulesKeeper} maintains them, in iptables by the host's
 * programs or in nftables over netlink.
 */
@NullMarked
package io.fastdp.controller.rules;

import org.jspecify.annotations.NullMarked;
