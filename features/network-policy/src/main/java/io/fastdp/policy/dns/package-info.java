/**
 * Reads the kernel's copies of DNS responses, and delays the packets that wait for them (ADR 68). Start at {@link
 * io.fastdp.policy.dns.AnswerListener}.
 */
@NullMarked
package io.fastdp.policy.dns;

import org.jspecify.annotations.NullMarked;
