package io.fastdp.controller.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.file.StateFile;
import io.fastdp.firewall.ExposedAddress;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Saves the host's own IP addresses on the bridge (those added by {@code fastdp expose}) in a file, so that they
 * survive a reboot. The store also tracks addresses that the agent found on the bridge but not in the file. It saves
 * those the next time it writes the file. Confined to one thread at a time.
 */
final class ExposedAddressStore {
    private static final String NO_NAT = " skipNAT";

    private final StateFile file;
    private volatile Map<Cidr, ExposedAddress> exposures = new LinkedHashMap<>();
    private boolean isWritten = true;

    /** Starts empty; {@link #restore} reads the file. */
    ExposedAddressStore(StateFile file) {
        this.file = file;
    }

    /**
     * Loads the file.
     *
     * @throws IllegalArgumentException if a line is malformed; the lines before it are loaded
     */
    void restore() {
        file.read()
                .ifPresent(content -> new String(content, UTF_8).lines().forEach(line -> {
                    Cidr address = Cidr.parse(line.replace(NO_NAT, ""));
                    exposures.put(address, new ExposedAddress(address, !line.endsWith(NO_NAT)));
                }));
    }

    /** Adds an address that was found on the bridge, without writing it. Returns false if it is known. */
    boolean found(Cidr address) {
        boolean isNew = exposures.putIfAbsent(address, new ExposedAddress(address, true)) == null;
        isWritten &= !isNew;
        return isNew;
    }

    void save() throws IOException {
        replace(exposures);
    }

    List<ExposedAddress> all() {
        return List.copyOf(exposures.values());
    }

    /**
     * Adds or updates an address; returns false if the file already has it unchanged.
     *
     * @throws IOException if the file cannot be written; nothing is changed then
     */
    boolean put(ExposedAddress exposure) throws IOException {
        if (isWritten && exposure.equals(exposures.get(exposure.address()))) {
            return false;
        }
        Map<Cidr, ExposedAddress> next = new LinkedHashMap<>(exposures);
        next.put(exposure.address(), exposure);
        replace(next);
        return true;
    }

    /**
     * Removes an address.
     *
     * @throws IOException if the file cannot be written; nothing is changed then
     */
    void remove(Cidr address) throws IOException {
        Map<Cidr, ExposedAddress> next = new LinkedHashMap<>(exposures);
        next.remove(address);
        replace(next);
    }

    private void replace(Map<Cidr, ExposedAddress> next) throws IOException {
        String content = next.values().stream()
                .map(each -> each.address() + (each.masquerade() ? "" : NO_NAT) + "\n")
                .collect(Collectors.joining());
        file.write(content.getBytes(UTF_8));
        exposures = next;
        isWritten = true;
    }
}
