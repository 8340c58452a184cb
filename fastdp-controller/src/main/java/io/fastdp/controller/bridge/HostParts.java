package io.fastdp.controller.bridge;

/**
 * What an agent has on its host, by the names that it was started with. Immutable.
 *
 * @param bridge that containers are plugged into
 * @param datapath the Open vSwitch datapath, whether there is one or not
 * @param dbPrefix absolute prefix of the names of its files
 */
public record HostParts(String bridge, String datapath, String dbPrefix) {}
