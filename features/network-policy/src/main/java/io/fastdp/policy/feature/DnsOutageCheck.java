package io.fastdp.policy.feature;

import io.fastdp.base.http.HttpReply;
import io.fastdp.base.json.Json;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.PolicyExplanation;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.policy.explain.PolicyQueries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A check of {@code fastdp doctor}: finds policies that cut all pods off from the cluster's DNS server. */
record DnsOutageCheck(AgentClient agent) implements ExternalCheck {
    private static final int NOT_FOUND = 404;

    @Override
    public String subject() {
        return "network policies";
    }

    @Override
    public List<Finding> run(Optional<AgentReport> report, Duration timeout) throws IOException {
        if (report.flatMap(AgentReport::host).isEmpty()) {
            return List.of();
        }
        HttpReply reply = agent.get(PolicyHandler.DNS + "?json=true", timeout);
        if (reply.status() == NOT_FOUND) {
            return List.of();
        }
        if (!reply.isSuccess()) {
            throw new IOException(reply.body().strip());
        }
        return Json.read(reply.body().getBytes(StandardCharsets.UTF_8), PolicyQueries.DnsOutage.class)
                .example()
                .stream()
                .map(example -> Finding.of(
                        Finding.Severity.ERROR,
                        "network policies cut the pods off from DNS. For example, "
                                + LogMessageFormatter.singleLine(example),
                        PolicyExplanation.ALLOW_DNS))
                .toList();
    }
}
