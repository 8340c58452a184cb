package io.fastdp.agent.cli;

import io.fastdp.agent.cli.container.ContainerDirectoryFactory;
import io.fastdp.agent.cli.diagnostics.TraceAgentClient;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.trace.Tracer;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/** Gives the features' commands their console, the agent and the containers' names. */
record CommandContext(Console console, Map<String, String> environment) implements FeatureCommands.Context {
    static ListenAddress agentAddress(Map<String, String> environment) throws IOException {
        String given = environment.getOrDefault("WEAVE_HTTP_ADDR", "");
        String text = given.isEmpty() ? LaunchFlag.HTTP_ADDR.defaultValue() : given;
        return ListenAddress.parse(text)
                .orElseThrow(() ->
                        new IOException("WEAVE_HTTP_ADDR is \"" + text + "\": neither host:port nor an absolute path"));
    }

    @Override
    public InputStream standardInput() {
        return System.in;
    }

    @Override
    public AgentClient agent() throws IOException {
        return new AgentClient(agentAddress(environment));
    }

    @Override
    public Tracer.Agent traceAgent() throws IOException {
        return new TraceAgentClient(agent());
    }

    @Override
    public ContainerDirectory containersOfNode() throws IOException {
        return new ContainerDirectoryFactory(agent(), environment).ofNode();
    }

    @Override
    public ContainerDirectory containersOfNetwork() throws IOException {
        return new ContainerDirectoryFactory(agent(), environment).ofNetwork();
    }

    @Override
    public String dockerId(String container) throws IOException {
        return new ContainerDirectoryFactory(agent(), environment).dockerId(container);
    }
}
