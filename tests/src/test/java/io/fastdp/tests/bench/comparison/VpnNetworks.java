package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.Need;
import java.nio.file.Path;

/** Routes the pods of {@link StaticNetworks} through an encrypted tunnel of another product. */
final class VpnNetworks {
    private static final int WIREGUARD_MTU = 1420;
    private static final int NEBULA_MTU = 1440;

    /** The arguments are a directory with both nodes' keys, the numbers of this node's and its peer's subnets, and the peer's address. */
    private static final String WIREGUARD = """
            cd "$0"
            ip link add wg0 up type wireguard
            wg set wg0 listen-port 51820 private-key "$1.key" \\
                peer "$(wg pubkey <"$2.key")" endpoint "$3:51820" allowed-ips "10.244.$2.0/24"
            ip route add "10.244.$2.0/24" dev wg0
            """;

    /** It takes the same arguments, and the MTU. The MTU and the queues are larger than Nebula's defaults, in its favour. */
    private static final String NEBULA = """
            cd "$0"
            nebula-cert sign -name "$1" -ip "10.250.0.$1/24" -subnets "10.244.$1.0/24"
            cat >"$1.yml" <<END
            pki: {ca: ca.crt, cert: $1.crt, key: $1.key}
            static_host_map: {"10.250.0.$2": ["$3:4242"]}
            listen: {host: 0.0.0.0, port: 4242, read_buffer: 10485760, write_buffer: 10485760}
            tun: {dev: nebula1, mtu: $4, tx_queue: 5000, unsafe_routes: [{route: 10.244.$2.0/24, via: 10.250.0.$2}]}
            firewall: {outbound: [{port: any, proto: any, host: any}], inbound: [{port: any, proto: any, host: any}]}
            END
            exec nebula -config "$1.yml"
            """;

    private VpnNetworks() {}

    /** Uses the kernel's WireGuard, as the encrypted modes of flannel and Calico do. */
    static Ends wireGuard(Node one, Node two) {
        String keys = createKeys(one, "wg genkey >1.key; wg genkey >2.key");
        one.run("sh", "-ec", WIREGUARD, keys, "1", "2", two.address()).orFail();
        two.run("sh", "-ec", WIREGUARD, keys, "2", "1", one.address()).orFail();
        return addPods(one, two, WIREGUARD_MTU);
    }

    static Ends nebula(Node one, Node two) {
        String keys = createKeys(one, "nebula-cert ca -name lab");
        String mtu = String.valueOf(NEBULA_MTU);
        one.start("nebula", "sh", "-ec", NEBULA, keys, "1", "2", two.address(), mtu);
        two.start("nebula", "sh", "-ec", NEBULA, keys, "2", "1", one.address(), mtu);
        return addPods(one, two, NEBULA_MTU);
    }

    private static String createKeys(Node node, String command) {
        Need.VPN_PROGRAMS.assertDeclared();
        Path directory = node.lab().directory("keys-" + node);
        Lab.shell("set -e; umask 077; cd " + directory + "; " + command).orFail();
        return directory.toString();
    }

    private static Ends addPods(Node one, Node two, int mtu) {
        return new Ends(StaticNetworks.addPod(one, 1, mtu), StaticNetworks.addPod(two, 2, mtu));
    }
}
