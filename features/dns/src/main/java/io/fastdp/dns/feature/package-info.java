/** The surface of DNS: its flags, HTTP paths, status and commands. Start at {@link io.fastdp.dns.feature.DnsFeature}. */
@NullMarked
package io.fastdp.dns.feature;

import org.jspecify.annotations.NullMarked;
