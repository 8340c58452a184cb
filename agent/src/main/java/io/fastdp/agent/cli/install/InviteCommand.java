package io.fastdp.agent.cli.install;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.fastdp.agent.cli.client.IpamApiClient;
import io.fastdp.agent.cli.invitation.Invitation;
import io.fastdp.agent.cli.invitation.MemberAddresses;
import io.fastdp.agent.cli.launch.EnvironmentFileCheck;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.Secret;
import io.fastdp.diagnostics.host.EnvironmentFile;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.AgentTimeoutException;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code fastdp invite}: prints an invitation. It reads the passwords from their files, because the API never serves them. */
public record InviteCommand(Map<String, String> environment, Console console) {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    public int run(List<String> arguments) throws UsageException, IOException {
        List<String> addresses = Command.INVITE.parse(arguments).words();
        try {
            console.out().println(invitation(installed(), addresses).text().reveal());
        } catch (FlagException | IllegalArgumentException e) {
            return console.failed("cannot make an invitation: " + e.getMessage());
        }
        return console.out().checkError()
                ? console.failed("cannot write the invitation to standard output")
                : Console.OK;
    }

    private ServiceConfig installed() throws IOException {
        String file = environment.getOrDefault(EnvironmentFileCheck.VARIABLE, ServiceConfig.FILE);
        try {
            return new ServiceConfig(EnvironmentFile.read(Path.of(file))
                    .orElseThrow(() -> new IOException(
                            "there is no " + file + ": run this on a host that bootstrap-node has set up")));
        } catch (AccessDeniedException e) {
            throw new IOException("run it as root: an invitation holds the password", e);
        }
    }

    private Invitation invitation(ServiceConfig config, List<String> given) throws FlagException, IOException {
        List<Secret> passwords = config.passwords(Path.of("/"));
        if (passwords.isEmpty()) {
            throw new IOException(
                    "this network has no password: first give every node one with bootstrap-node --password-file");
        }
        LaunchConfig launch = config.validate(Optional.empty());
        AgentClient agent = new AgentClient(config.agentAddress());
        AgentReport report =
                ReportReader.withTablesIfSmall(page -> agent.get(page).body());
        if (report.router().settings().port() == 0) {
            throw new IOException("the agent is still starting: try again in a moment");
        }
        if (report.lacksPassword()
                || report.ipam()
                        .filter(ipam -> !launch.ipam().range().equals(Optional.of(ipam.range())))
                        .isPresent()) {
            throw new IOException("the settings have changed since the agent started: run 'systemctl restart fastdp'");
        }
        Invitation invitation = new Invitation(
                given.isEmpty()
                        ? MemberAddresses.of(NetlinkKernel.host(), launch, report.router(), loginAddress())
                        : MemberAddresses.withPorts(
                                given.stream(), report.router().portOrDefault()),
                passwords,
                config.networkFlags());
        if (report.ipam().filter(ipam -> ipam.entries().isEmpty()).isPresent()) {
            divideRange(agent);
        }
        return invitation;
    }

    /** Hosts that join at once could otherwise elect owners of the range among themselves. */
    private void divideRange(AgentClient agent) throws IOException {
        try {
            new IpamApiClient(agent, console).awaitRing(Optional.of(ELECTION_TIMEOUT));
        } catch (AgentTimeoutException e) {
            console.note("the initial nodes have not divided the range yet, so add one host at a time");
        }
    }

    private Optional<InetAddress> loginAddress() {
        return Splitter.on(' ')
                .splitToStream(environment.getOrDefault("SSH_CONNECTION", ""))
                .skip(2)
                .findFirst()
                .filter(InetAddresses::isInetAddress)
                .map(InetAddresses::forString);
    }
}
