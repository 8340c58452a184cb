package io.fastdp.diagnostics.trace;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.net.InetAddresses;
import io.fastdp.base.file.Directories;
import io.fastdp.base.text.ResolverConfig;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.packet.ProbePacket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordEncoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks a name up as a container's programs do: in its {@code /etc/hosts}, and then at the servers of its {@code
 * resolv.conf}, from its network namespace. Blocks; not thread-safe.
 */
final class ContainerResolver {
    static final int DNS_PORT = 53;

    private static final Logger LOG = LoggerFactory.getLogger(ContainerResolver.class);
    private static final int TIMEOUT_MILLIS = 1000;

    /** A query is repeated once, because a single datagram can be lost. */
    private static final int ATTEMPTS = 2;

    /** The limits of glibc. */
    private static final int MAX_SERVERS = 3;

    private static final int MAX_CANDIDATES = 8;
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int MAX_MESSAGE_BYTES = 4096;
    private static final int RCODE = 0xf;
    private static final Pattern NAME = Pattern.compile("(?=.{1,253}$)([\\w-]{1,63}\\.)*[\\w-]{1,63}\\.?");

    private final ContainerDevice container;
    private final String hosts;
    private final ResolverConfig config;

    /** The result of a lookup. */
    sealed interface Answer {}

    /** @param name the name that DNS has answered, with its search domain; blank if the addresses are from the hosts file */
    record Found(List<InetAddress> addresses, String name) implements Answer {
        boolean isInHostsFile() {
            return name.isEmpty();
        }
    }

    record NoSuchName(InetAddress server) implements Answer {}

    /** No server gave an answer. The reason completes a sentence about the last one. */
    record Failed(InetAddress server, String reason) implements Answer {}

    private ContainerResolver(ContainerDevice container, String hosts, ResolverConfig config) {
        this.container = container;
        this.hosts = hosts;
        this.config = config;
    }

    static boolean isDomainName(String text) {
        return NAME.matcher(text).matches() && !InetAddresses.isInetAddress(text);
    }

    /** Reads the files of the newest process in a container's network namespace. Returns empty if no process has its own. */
    static Optional<ContainerResolver> of(ContainerDevice container) throws IOException {
        Object namespace = Files.readAttributes(container.namespace(), BasicFileAttributes.class)
                .fileKey();
        List<Path> processes = Directories.matching(Path.of("/proc"), "[0-9]*").stream()
                .sorted(Comparator.comparingLong(
                        path -> -Long.parseLong(path.getFileName().toString())))
                .toList();
        for (Path process : processes) {
            try {
                Path file = process.resolve("root/etc/resolv.conf");
                if (namespace.equals(Files.readAttributes(process.resolve("ns/net"), BasicFileAttributes.class)
                                .fileKey())
                        && !Files.isSameFile(process.resolve("ns/mnt"), Path.of("/proc/self/ns/mnt"))) {
                    ResolverConfig config = ResolverConfig.parse(read(file));
                    if (!config.servers().isEmpty()) {
                        return Optional.of(
                                new ContainerResolver(container, read(file.resolveSibling("hosts")), config));
                    }
                }
            } catch (FileSystemException e) {
                LOG.debug("Skipped the process {}, which may have ended", process, e);
            }
        }
        return Optional.empty();
    }

    /** A container controls its files, and a symbolic link would lead to those of this host. */
    private static String read(Path file) throws IOException {
        if (Files.isSymbolicLink(file.getParent()) || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return "";
        }
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8);
        }
    }

    Answer lookUp(String name, IpVersion version) throws IOException {
        List<InetAddress> listed = hosts.lines()
                .map(line -> Splitter.on(CharMatcher.whitespace())
                        .omitEmptyStrings()
                        .splitToList(line.replaceFirst("#.*", "")))
                .filter(words -> words.stream().skip(1).anyMatch(name::equalsIgnoreCase)
                        && InetAddresses.isInetAddress(words.get(0)))
                .map(words -> InetAddresses.forString(words.get(0)))
                .filter(address -> IpVersion.of(address) == version)
                .toList();
        if (!listed.isEmpty()) {
            return new Found(listed, "");
        }
        DnsRecordType type = version == IpVersion.IPV6 ? DnsRecordType.AAAA : DnsRecordType.A;
        return container.call(() -> {
            Answer last = new NoSuchName(config.servers().get(0));
            for (String candidate : Iterables.limit(config.candidates(name), MAX_CANDIDATES)) {
                last = ask(new DefaultDnsQuestion(candidate, type));
                if (!(last instanceof NoSuchName)) {
                    break;
                }
            }
            return last;
        });
    }

    private Answer ask(DnsQuestion question) throws Exception {
        Answer last = new NoSuchName(config.servers().get(0));
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            for (InetAddress server : Iterables.limit(config.servers(), MAX_SERVERS)) {
                last = ask(server, question);
                if (!(last instanceof Failed)) {
                    return last;
                }
            }
        }
        return last;
    }

    /** Netty's codec declares no exception that is more specific. */
    private static Answer ask(InetAddress server, DnsQuestion question) throws Exception {
        ByteBuf query = Unpooled.buffer()
                .writeInt(ProbePacket.LOOKUP_HEADER)
                .writeShort(1)
                .writeZero(3 * Short.BYTES);
        DnsRecordEncoder.DEFAULT.encodeQuestion(question, query);
        DatagramPacket response = new DatagramPacket(new byte[MAX_MESSAGE_BYTES], MAX_MESSAGE_BYTES);
        try (DatagramSocket socket = new DatagramSocket(
                ProbePacket.FIRST_PORT + ThreadLocalRandom.current().nextInt(ProbePacket.PORTS))) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(server, DNS_PORT));
            socket.send(new DatagramPacket(ByteBufUtil.getBytes(query), query.readableBytes()));
            socket.receive(response);
            return parse(server, question.name(), Unpooled.wrappedBuffer(response.getData(), 0, response.getLength()));
        } catch (SocketTimeoutException e) {
            return new Failed(server, "does not answer");
        } catch (PortUnreachableException e) {
            return new Failed(server, "refuses the query");
        } catch (SocketException e) {
            return new Failed(server, "cannot be reached: " + e.getMessage());
        } catch (IndexOutOfBoundsException | DecoderException e) {
            return new Failed(server, "sends a malformed answer");
        }
    }

    private static Answer parse(InetAddress server, String name, ByteBuf in) throws Exception {
        DnsResponseCode code = DnsResponseCode.valueOf(in.readInt() & RCODE);
        if (!code.equals(DnsResponseCode.NOERROR) && !code.equals(DnsResponseCode.NXDOMAIN)) {
            return new Failed(server, "answers with the error " + code);
        }
        int questions = in.readUnsignedShort();
        int answers = in.readUnsignedShort();
        in.skipBytes(2 * Short.BYTES);
        for (int i = 0; i < questions; i++) {
            DnsRecordDecoder.DEFAULT.decodeQuestion(in);
        }
        List<InetAddress> addresses = new ArrayList<>();
        for (int i = 0; i < answers && in.isReadable(); i++) {
            DnsRecord record = DnsRecordDecoder.DEFAULT.decodeRecord(in);
            if (record instanceof DnsRawRecord raw
                    && List.of(DnsRecordType.A, DnsRecordType.AAAA).contains(raw.type())) {
                addresses.add(InetAddress.getByAddress(ByteBufUtil.getBytes(raw.content())));
            }
            ReferenceCountUtil.release(record);
        }
        return addresses.isEmpty() ? new NoSuchName(server) : new Found(addresses, name);
    }
}
