package io.fastdp.multicast.gossip;

import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.multicast.group.Subscription;
import java.util.Optional;

/**
 * A unicast with which two agents compare their sequence numbers. One message can be an acknowledgement, a probe and
 * the reply to a probe at once. Immutable.
 *
 * @param sender the run of the sending agent
 * @param receiver the run of the agent for which the message is meant
 * @param sequence the sequence number of the sender's subscription
 * @param acknowledged the sequence number of the receiver's subscription that the sender holds; 0 for none
 * @param probe a number that the receiver must echo; 0 if the sender needs no reply
 * @param echo the number of the probe to which this is the reply; 0 for none
 * @param subscription the sender's whole subscription, if that probe showed that the receiver lacks it
 */
record Sync(
        PeerUid sender,
        PeerUid receiver,
        long sequence,
        long acknowledged,
        long probe,
        long echo,
        Optional<Subscription> subscription) {}
