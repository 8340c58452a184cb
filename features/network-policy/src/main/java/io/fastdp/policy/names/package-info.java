/**
 * The addresses that the cluster's DNS server has given to pods, for rules with {@code domainNames}. Pure. Start at {@link
 * io.fastdp.policy.names.DnsAnswerCache}.
 */
@NullMarked
package io.fastdp.policy.names;

import org.jspecify.annotations.NullMarked;
