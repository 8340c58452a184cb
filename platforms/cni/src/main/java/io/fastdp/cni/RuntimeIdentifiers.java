package io.fastdp.cni;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.attach.Attachment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells which IPAM identifiers belong to a container runtime, so that their addresses can be released with their containers.
 * Most are known by their form. Nomad's are UUIDs, which users also give to virtual machines, so a file lists the UUIDs that
 * came through CNI. Thread-safe.
 */
public final class RuntimeIdentifiers {
    /** Container ids of containerd, CRI-O and cnitool. */
    private static final Pattern OF_RUNTIME = Pattern.compile("([0-9a-f]{64}|cnitool-[0-9a-f]+)(:[^@]+)?");

    private static final Pattern WITH_UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(:[^@]+)?");
    private static final Logger LOG = LoggerFactory.getLogger(RuntimeIdentifiers.class);

    private final StateFile file;
    private final Set<String> listed = new TreeSet<>();

    /** The containers that this agent has found attached or has begun to attach. */
    private final Set<String> ofThisBoot = new HashSet<>();

    /** Reads the file, and adds the containers that an earlier release has attached. */
    public RuntimeIdentifiers(String dbPrefix, List<Attachment> attached) {
        file = new StateFile(AgentFile.CNI_CONTAINERS.path(dbPrefix));
        file.read()
                .ifPresent(content ->
                        new String(content, StandardCharsets.UTF_8).lines().forEach(listed::add));
        attached.stream()
                .filter(each -> each.network().isPresent())
                .forEach(each -> each.identifier().ifPresent(this::add));
    }

    synchronized boolean contains(String identifier) {
        return OF_RUNTIME.matcher(identifier).matches() || listed.contains(identifier);
    }

    /** Must be called before the container's address is allocated. */
    synchronized void add(String identifier) {
        ofThisBoot.add(identifier);
        if (WITH_UUID.matcher(identifier).matches() && listed.add(identifier)) {
            save();
        }
    }

    /**
     * Releases a runtime's container from before the reboot, and returns whether it was one. An ADD cannot begin
     * meanwhile, and one that has begun keeps its address although its interface may not exist yet.
     */
    synchronized boolean releaseIfOfEarlierBoot(String identifier, IpamClient addresses) throws CniException {
        boolean isStale = contains(identifier) && !ofThisBoot.contains(identifier);
        if (isStale) {
            addresses.release(identifier);
            remove(identifier);
        }
        return isStale;
    }

    synchronized void remove(String identifier) {
        ofThisBoot.remove(identifier);
        if (listed.remove(identifier)) {
            save();
        }
    }

    private void save() {
        try {
            file.write(listed.stream()
                    .map(each -> each + "\n")
                    .collect(Collectors.joining())
                    .getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}; addresses may leak at the next reboot", file.path(), IoReason.of(e));
        }
    }
}
