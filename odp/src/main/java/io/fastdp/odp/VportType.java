package io.fastdp.odp;

import static io.fastdp.odp.uapi.OvsUapi.*;

/** The kinds of virtual port in an Open vSwitch datapath (linux/openvswitch.h, {@code OVS_VPORT_TYPE_…}). */
public enum VportType {
    /** A network device that existed before. */
    NETDEV(OVS_VPORT_TYPE_NETDEV),
    /** A device made by the datapath. */
    INTERNAL(OVS_VPORT_TYPE_INTERNAL),
    GRE(OVS_VPORT_TYPE_GRE),
    VXLAN(OVS_VPORT_TYPE_VXLAN),
    GENEVE(OVS_VPORT_TYPE_GENEVE),
    /** A kind this program does not know. */
    UNKNOWN(0);

    private final int number;

    VportType(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    static VportType of(int number) {
        for (VportType type : values()) {
            if (type.number == number) {
                return type;
            }
        }
        return UNKNOWN;
    }
}
