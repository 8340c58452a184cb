package io.fastdp.diagnostics.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.testing.FakeNode;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TraceContextReaderTest {
    private FakeNode node;

    @BeforeEach
    void createNode() throws IOException {
        node = new FakeNode();
    }

    private static TraceContextReader open(NetlinkKernel kernel) throws IOException {
        return new TraceContextReader(
                kernel, Tracer.Agent.NONE, ContainerDirectory.local(ContainerRuntime.NONE), FakeNode.NAMES);
    }

    @Test
    void sourceMustBeOnThisNode() throws IOException {
        try (TraceContextReader reader = open(node.kernel)) {
            assertThat(reader.source("10.32.0.1", "").name()).isEqualTo("this host");
            assertThatThrownBy(() -> reader.source("10.32.0.9", ""))
                    .isInstanceOf(CannotTraceException.class)
                    .hasMessageContaining("of this node");
        }
    }

    @Test
    void endsMustShareAnIpVersion() throws IOException {
        try (TraceContextReader reader = open(node.kernel)) {
            assertThatThrownBy(() -> reader.ends().destination("fd00::9", reader.source("10.32.0.1", "")))
                    .hasMessageContaining("no IP family in common");
        }
    }

    @Test
    void failedRequestLeavesNoSocketOpen() throws IOException {
        node.assertEachFailureIsReported(kernel -> open(kernel).close());
    }
}
