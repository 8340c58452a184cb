/** The connection cache of {@code --ebpf}, with which established connections skip the bridge and netfilter (ADR 61). */
@NullMarked
package io.fastdp.ebpf;

import org.jspecify.annotations.NullMarked;
