package io.fastdp.controller.bridge;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.config.DatapathOptions;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.OdpClient;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The configured names of an agent's resources on its host: bridge, datapath and state files. Immutable.
 *
 * @param bridge the bridge to which containers are attached
 * @param datapath the name of the Open vSwitch datapath, even if the node has none
 * @param dbPrefix the absolute path prefix of the agent's state files
 */
public record HostResourceNames(
        String bridge,
        String datapath,
        @JsonProperty("DBPrefix") String dbPrefix) implements JsonRecord.Capitalized {
    public static final String DEFAULT_BRIDGE = "weave";
    public static final String DEFAULT_DATAPATH = "datapath";
    public static final String DEFAULT_DB_PREFIX = "/weavedb/weave";

    /** The names that an agent with this configuration uses. */
    public static HostResourceNames of(LaunchConfig config) {
        DatapathOptions names = config.datapath();
        String prefix = config.identity().dbPrefix();
        // Not as a path, which would lose the slash at the end of a prefix that is a folder.
        String absolute = Path.of(prefix).isAbsolute() ? prefix : Path.of("").toAbsolutePath() + "/" + prefix;
        return new HostResourceNames(names.bridge(), names.datapathName(), absolute);
    }

    /** Looks up the openvswitch datapath. Without a separate one, the bridge itself may be a datapath. */
    public Optional<Datapath> findDatapath(OdpClient odp) throws NetlinkException {
        Optional<Datapath> separate = odp.datapaths().get(datapath);
        return separate.isPresent() ? separate : odp.datapaths().get(bridge);
    }
}
