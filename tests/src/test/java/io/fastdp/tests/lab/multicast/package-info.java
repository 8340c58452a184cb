/** Fixtures for multicast snooping: subscribers, senders of numbered datagrams, and the copies that leave a node. */
@NullMarked
package io.fastdp.tests.lab.multicast;

import org.jspecify.annotations.NullMarked;
