/** Multicast in the status pages and the report, and the list of groups with their subscribers. */
@NullMarked
package io.fastdp.multicast.status;

import org.jspecify.annotations.NullMarked;
