package io.fastdp.agent.cli.launch;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import io.fastdp.base.file.AgentFile;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.ipam.journal.WeaveNetDataFile;
import io.fastdp.mesh.peer.PeerName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;

/**
 * Derives the default peer name from the bridge's MAC address or the host's machine id. The result must equal Weave
 * Net's, so that a node keeps its identity when fastdp replaces Weave Net.
 */
public final class PeerNameDerivation {
    /** Weave Net's salt. Changing it would change every node's name. */
    private static final byte[] SALT = "9oBJ0Jmip-".getBytes(StandardCharsets.US_ASCII);

    private static final int NAME_BYTES = 6;
    private static final int GROUP_BIT = 0x01; // IEEE 802: a peer name must not be a multicast address
    private static final int LOCAL_BIT = 0x02; // IEEE 802: locally administered

    private final IdentityFiles files;
    private final String hostRoot;
    private final String dbPrefix;

    /**
     * Creates a derivation that reads the given files.
     *
     * @param hostRoot prefix before the machine id's path, may be empty
     * @param dbPrefix the prefix of Weave Net's database file
     */
    PeerNameDerivation(IdentityFiles files, String hostRoot, String dbPrefix) {
        this.files = files;
        this.hostRoot = hostRoot;
        this.dbPrefix = dbPrefix;
    }

    /**
     * Returns the peer name.
     *
     * @param bridgeMac MAC of the bridge if it exists
     * @param random last resort where the host has no identity files at all
     * @throws FlagException if the identity files are empty, because two such hosts would get the same name
     */
    String derive(Optional<String> bridgeMac, Random random) throws FlagException {
        if (bridgeMac.isPresent()) {
            return bridgeMac.get();
        }
        byte[] machineId = firstFilled(hostRoot + "/etc/machine-id", hostRoot + "/var/lib/dbus/machine-id");
        byte[] systemId = firstFilled("/sys/class/dmi/id/product_uuid", "/sys/hypervisor/uuid");
        String oldStyle = hash(new byte[0], systemId);
        if (savedName().filter(oldStyle::equals).isPresent()) {
            return oldStyle; // A node that was named before Weave Net used machine ids keeps its name.
        }
        if (machineId.length + systemId.length > 0) {
            return hash(machineId, systemId);
        }
        if (files.hasDirectory("/sys") || files.hasDirectory(hostRoot + "/etc")) {
            throw FlagException.fatal(
                    "All system IDs are blank: give this node a name with --name, or an /etc/machine-id");
        }
        return randomName(random);
    }

    /** Returns a random peer name. */
    public static String randomName(Random random) {
        byte[] bytes = new byte[NAME_BYTES];
        random.nextBytes(bytes);
        return name(bytes);
    }

    private Optional<String> savedName() {
        return files.read(AgentFile.WEAVE_DATABASE.path(dbPrefix).toString())
                .flatMap(octets -> WeaveNetDataFile.peerName(ByteBuffer.wrap(octets)))
                .map(PeerName::toString);
    }

    private byte[] firstFilled(String path, String otherwise) {
        Optional<byte[]> bytes = files.read(path).filter(content -> content.length > 0);
        return bytes.or(() -> files.read(otherwise)).orElse(new byte[0]);
    }

    private static String hash(byte[] machineId, byte[] systemId) {
        return name(Hashing.sha256()
                .hashBytes(Bytes.concat(SALT, machineId, systemId))
                .asBytes());
    }

    private static String name(byte[] bytes) {
        byte[] name = Arrays.copyOf(bytes, NAME_BYTES);
        name[0] = (byte) ((name[0] & ~GROUP_BIT) | LOCAL_BIT);
        return HexFormat.ofDelimiter(":").formatHex(name);
    }
}
