/**
 * DNS for container names: the table of names that peers replicate on the gossip channel {@code nameserver}, and the
 * DNS server that answers from it and forwards other queries upstream. Start at {@link io.fastdp.dns.DnsService}.
 */
@NullMarked
package io.fastdp.dns;

import org.jspecify.annotations.NullMarked;
