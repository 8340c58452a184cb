package io.fastdp.benchmarks;

import io.fastdp.controller.forwarding.plan.FlowPlanner;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.FlowFailure;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Ufid;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;

/** Measures encoding flows as netlink messages and decoding the replies, without a kernel. */
public class FlowEncodingBenchmark extends Microbenchmark {
    private static final DatapathIndex DATAPATH = new DatapathIndex(5);

    private final List<FlowPut> puts = new ArrayList<>();
    private final OdpClient client;

    /** Prepares ten thousand flows. */
    public FlowEncodingBenchmark() {
        FlowPlanner.plan(ManyEndpoints.state())
                .flows()
                .forEach((match, planned) -> puts.add(FlowPut.of(new Ufid(1, puts.size()), match, planned.actions())));
        try {
            client = OdpClient.open(new AcknowledgingTransport());
        } catch (NetlinkException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Ten thousand flows. */
    @Benchmark
    public List<FlowFailure> put() throws NetlinkException {
        return client.flows().put(DATAPATH, puts);
    }
}
