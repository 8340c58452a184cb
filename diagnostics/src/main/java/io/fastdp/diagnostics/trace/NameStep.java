package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.report.PolicyExplanation;
import io.fastdp.diagnostics.trace.EndpointResolver.Endpoint;
import io.fastdp.netlink.IpVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The first step of a trace. An application begins with a name, so this asks the source's own resolver. That also gives a
 * trace the names that only DNS knows, such as those of Services. Blocks.
 */
record NameStep(EndpointResolver ends, ContainerDirectory directory, AgentQueries agent, ServerTrace way) {
    /** Traces a query to a name server. */
    interface ServerTrace {
        Trace to(InetAddress server) throws IOException;
    }

    /**
     * The destination, and what keeps the source from finding it by its name.
     *
     * @param isService whether DNS has given it for the name of a Kubernetes Service
     */
    record Result(Endpoint destination, Optional<Obstacle> obstacle, boolean isService) {
        Result(Endpoint destination, Optional<Obstacle> obstacle) {
            this(destination, obstacle, false);
        }
    }

    /** @throws CannotTraceException if the name has no address */
    Result resolve(String text, Endpoint source) throws IOException {
        Endpoint known;
        try {
            known = ends.destination(text, source);
        } catch (CannotTraceException unknown) {
            Optional<ContainerResolver.Answer> answer = lookUp(text, source);
            if (answer.isPresent() && !(answer.get() instanceof ContainerResolver.NoSuchName)) {
                return byLookup(text, source, answer.get());
            }
            Optional<String> why = agent.dnsBlocked(source.address());
            throw why.isEmpty() || InetAddresses.isInetAddress(text)
                    ? unknown
                    : new CannotTraceException(why.get() + "\n" + unknown.getMessage());
        }
        return withLookup(text, source, known);
    }

    private Result withLookup(String text, Endpoint source, Endpoint known) throws IOException {
        boolean isPod = source.pod().flatMap(ContainerDevice::pod).isPresent();
        // DNS has no names of pods. A name that is only that of a workload means its Service,
        // as it does for the application.
        boolean isLookedUp = isPod ? !known.name().endsWith("/" + text) : directory.isDnsName(text);
        Optional<ContainerResolver.Answer> answer = isLookedUp ? lookUp(text, source) : Optional.empty();
        if (answer.isEmpty() || (isPod && answer.get() instanceof ContainerResolver.NoSuchName)) {
            return new Result(known, Optional.empty());
        }
        if (answer.get() instanceof ContainerResolver.Found found) {
            return (isPod || found.isInHostsFile()) && !found.addresses().contains(known.address())
                    ? byLookup(text, source, found)
                    : new Result(known, Optional.empty());
        }
        return new Result(known, Optional.of(failure(text, source, answer.get())));
    }

    private Result byLookup(String text, Endpoint source, ContainerResolver.Answer answer) throws IOException {
        if (!(answer instanceof ContainerResolver.Found found)) {
            throw new CannotTraceException(failure(text, source, answer));
        }
        InetAddress address = found.addresses().get(0);
        if (address.isLoopbackAddress() || address.isAnyLocalAddress()) {
            throw new CannotTraceException(new Obstacle(
                    Obstacle.Stage.NAME,
                    source.name() + " resolves " + text + " to " + InetAddresses.toAddrString(address)
                            + ", which is the container itself",
                    found.isInHostsFile()
                            ? "correct its /etc/hosts, which --add-host or hostAliases fill"
                            : "correct that DNS record"));
        }
        String name = found.isInHostsFile() ? text + " of /etc/hosts" : text;
        // The name of a headless Service has the addresses of pods, which may be in their hosts' networks.
        boolean isService =
                found.name().matches("[^.]+\\.[^.]+\\.svc\\..*") && !agent.isPodOrNode(source.address(), address);
        return new Result(new Endpoint(name, address, ends.at(address)), Optional.empty(), isService);
    }

    private Obstacle failure(String text, Endpoint source, ContainerResolver.Answer answer) throws IOException {
        String start = source.name() + " cannot resolve " + text + ": its name server ";
        if (answer instanceof ContainerResolver.Failed failed) {
            String server = InetAddresses.toAddrString(failed.server());
            Optional<String> blocked = agent.dnsBlocked(source.address());
            if (blocked.isPresent()) {
                return new Obstacle(Obstacle.Stage.NAME, blocked.get(), PolicyExplanation.ALLOW_DNS);
            }
            Obstacle symptom = new Obstacle(
                    Obstacle.Stage.NAME,
                    start + server + " " + failed.reason(),
                    failed.server().isLoopbackAddress()
                            ? "check the servers to which Docker forwards; 'fastdp doctor' checks the agent's"
                            : "check that name server, and read its log");
            return failed.server().isLoopbackAddress() ? symptom : withCause(symptom, failed.server());
        }
        return new Obstacle(
                Obstacle.Stage.NAME,
                start + InetAddresses.toAddrString(((ContainerResolver.NoSuchName) answer).server())
                        + " does not know that name",
                "put both into one network, and make the agent Docker's DNS server, or use 'docker run $(fastdp dns-args)'");
    }

    /** A fault of the network often stops the lookup first, so this adds what happens to a packet for the name server. */
    private Obstacle withCause(Obstacle symptom, InetAddress server) throws IOException {
        try {
            Trace trace = way.to(server);
            TraceFormatter page = new TraceFormatter(trace);
            return trace.connects() || trace.outcome() == Trace.Outcome.LEFT
                    ? symptom
                    : new Obstacle(
                            symptom.stage(),
                            symptom.what() + "; a query " + page.result(),
                            page.toDo().orElse(symptom.toDo()));
        } catch (CannotTraceException e) {
            return new Obstacle(symptom.stage(), symptom.what() + ": " + e.getMessage(), symptom.toDo());
        }
    }

    /** Returns empty if the text is no domain name, or if the source has no resolver of its own. */
    private Optional<ContainerResolver.Answer> lookUp(String text, Endpoint source) throws IOException {
        boolean isContainer = source.pod()
                .filter(it -> it.pod().isPresent()
                        || directory.docker().of(LocalInterface.of(it)).isPresent())
                .isPresent();
        Optional<ContainerResolver> resolver = isContainer && ContainerResolver.isDomainName(text)
                ? ContainerResolver.of(source.pod().get())
                : Optional.empty();
        return resolver.isEmpty()
                ? Optional.empty()
                : Optional.of(resolver.get().lookUp(text, IpVersion.of(source.address())));
    }
}
