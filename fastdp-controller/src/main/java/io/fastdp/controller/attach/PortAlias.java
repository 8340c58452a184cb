package io.fastdp.controller.attach;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores a container's metadata, such as its id and its pod, in the interface alias of its host-side veth, so that the
 * metadata survives restarts of the agent. The alias is a list of fields ({@link Word}) separated by single spaces.
 * Released versions of the agent read the first five by position, so new fields must be added at the end.
 */
final class PortAlias {
    /** Aliases of other programs are ignored. */
    private static final String PREFIX = "fastdp:";

    /** The words in their order. */
    enum Word {
        IDENTIFIER(0),
        NETWORK(1),
        /** Present if hairpin mode is off. */
        NO_HAIRPIN(2),
        /** As {@link PodRef#note}. */
        POD(3),
        IPV6(4),
        /** Present if the MAC is not derived from this address. */
        IPV4(5),
        /** Namespace and name, if {@link #POD} is a uid. */
        POD_NAME(6),
        /** The address of the bridge that the container uses as its gateway, with its prefix length. */
        GATEWAY(7),
        /** The state and MAC address of a {@link GuestPort}. */
        GUEST(8);

        private final int position;

        Word(int position) {
            this.position = position;
        }
    }

    private PortAlias() {}

    private static Optional<String[]> words(Link hostEnd) {
        return hostEnd.alias()
                .filter(alias -> alias.startsWith(PREFIX))
                .map(alias -> alias.substring(PREFIX.length()).split(" ", -1));
    }

    static Optional<String> read(Link hostEnd, Word word) {
        return words(hostEnd)
                .filter(words -> words.length > word.position)
                .map(words -> words[word.position])
                .filter(text -> !text.isEmpty());
    }

    /** The alias of an interface; empty if it has no identifier, or that is too long. */
    static Optional<String> of(InterfaceRequest request, Optional<Cidr> gateway, Optional<GuestPort> guest) {
        InterfaceOptions options = request.options();
        return request.identifier()
                .flatMap(identifier -> fitting(List.of(
                        identifier,
                        request.network().orElse(""),
                        options.hairpin() ? "" : "no-hairpin",
                        request.pod().map(PodRef::note).orElse(""),
                        first(options.ipv6().stream()),
                        options.mac().isPresent()
                                ? first(request.addresses().stream().map(Cidr::prefix))
                                : "",
                        request.pod()
                                .filter(pod ->
                                        !pod.uid().isEmpty() && !pod.name().isEmpty())
                                .map(PodRef::toString)
                                .orElse(""),
                        gateway.map(Cidr::toString).orElse(""),
                        guest.map(GuestPort::word).orElse(""))));
    }

    /** Returns the alias of a port that has this word, with another text for it. */
    static String with(Link hostEnd, Word word, String text) {
        String[] words = words(hostEnd).orElseThrow();
        words[word.position] = text;
        return fitting(List.of(words)).orElseThrow();
    }

    /** The alias of an endpoint of Docker. */
    static String of(String identifier, List<IpPrefix> addresses, MacAddress mac) {
        String ipv6 = first(addresses.stream().filter(IpPrefix::isIpv6));
        String ipv4 =
                Attachment.addressOf(mac).isEmpty() ? first(addresses.stream().filter(each -> !each.isIpv6())) : "";
        return fitting(List.of(identifier, "", "", "", ipv6, ipv4)).orElseThrow();
    }

    private static String first(Stream<IpPrefix> addresses) {
        return addresses.findFirst().map(IpPrefix::toString).orElse("");
    }

    /** Omits words from the end until the kernel takes the alias, but none before the pod. A guest's word stays. */
    private static Optional<String> fitting(List<String> words) {
        List<String> kept = new ArrayList<>(words);
        for (int count = Math.min(words.size(), Word.GUEST.position); count >= Word.POD.position; count--) {
            String alias = (PREFIX + String.join(" ", kept)).stripTrailing();
            if (alias.getBytes(StandardCharsets.UTF_8).length <= Link.MAX_ALIAS) {
                return Optional.of(alias);
            }
            kept.set(count - 1, "");
        }
        return Optional.empty();
    }
}
