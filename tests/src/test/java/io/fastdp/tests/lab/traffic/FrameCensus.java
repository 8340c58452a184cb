package io.fastdp.tests.lab.traffic;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.route.Link;
import io.fastdp.tests.lab.Lab;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Sends raw frames between containers of different networks, and records where they arrive. Not thread-safe. */
public final class FrameCensus implements AutoCloseable {
    /** IEEE 802 reserves this EtherType for experiments. */
    private static final short ETHER_TYPE = (short) 0x88b5;

    private static final int HEADER = 14;
    private static final int LENGTH = 128;
    private static final MacAddress BROADCAST = MacAddress.parse("ff:ff:ff:ff:ff:ff");

    private final Map<String, End> ends = new LinkedHashMap<>();
    private final FrameBatch batch = new FrameBatch(16);
    private final Set<String> within = new TreeSet<>();
    private final Set<String> across = new TreeSet<>();

    private record End(String name, String network, MacAddress mac, FrameSocket socket) {}

    /** Begins to listen on a device of a namespace. */
    public void add(Lab lab, String namespace, String device, String network) {
        Link link = Lab.routing(namespace, route -> route.links().get(device).orElseThrow());
        FrameSocket socket = lab.inside(namespace, () -> FrameSocket.open(link.index(), device, 1 << 20));
        ends.put(namespace, new End(namespace, network, link.mac(), socket));
    }

    public void remove(String namespace) {
        Optional.ofNullable(ends.remove(namespace))
                .ifPresent(end -> end.socket().close());
    }

    /** Has each end send a broadcast, and a frame to each other end. */
    public void send() {
        ends.values().forEach(from -> sendAs(from.name(), from.mac()));
    }

    public void sendAs(String namespace, MacAddress source) {
        End from = ends.get(namespace);
        transmit(from, source, BROADCAST);
        ends.values().stream().filter(to -> !to.equals(from)).forEach(to -> transmit(from, source, to.mac()));
    }

    private void transmit(End from, MacAddress source, MacAddress destination) {
        String text =
                "%s %s from %s".formatted(from.network(), destination.isGroup() ? "broadcast" : "unicast", from.name());
        ByteBuffer frame = ByteBuffer.allocate(LENGTH)
                .put(FieldValue.mac(destination).octets())
                .put(FieldValue.mac(source).octets())
                .putShort(ETHER_TYPE)
                .put(text.getBytes(StandardCharsets.UTF_8));
        try {
            RawPacketSender.send(from.socket(), frame.array());
        } catch (IOException e) {
            System.out.println(from.name() + " cannot send: " + e.getMessage());
        }
    }

    /** Each kind of frame that has arrived within its network, for each sender and receiver. */
    public Set<String> within() {
        ends.values().forEach(this::receive);
        return within;
    }

    /** The same for the frames that have left their network. */
    public Set<String> across() {
        ends.values().forEach(this::receive);
        return across;
    }

    public void clear() {
        within().clear();
        across.clear();
    }

    private void receive(End to) {
        try {
            while (to.socket().receive(batch)) {
                for (int i = 0; i < batch.count(); i++) {
                    byte[] frame = new byte[batch.length(i)];
                    batch.memory().bytes().get(batch.offset(i), frame);
                    if (frame.length == LENGTH && ByteBuffer.wrap(frame).getShort(HEADER - Short.BYTES) == ETHER_TYPE) {
                        note(to, new String(frame, HEADER, LENGTH - HEADER, StandardCharsets.UTF_8).trim());
                    }
                }
            }
        } catch (NetlinkException e) {
            System.out.println(to.name() + " cannot receive: " + e.getMessage());
        }
    }

    private void note(End to, String text) {
        if (!text.endsWith(" " + to.name())) {
            (text.startsWith(to.network() + " ") ? within : across).add(text + " at " + to.name());
        }
    }

    @Override
    public void close() {
        List.copyOf(ends.keySet()).forEach(this::remove);
    }
}
