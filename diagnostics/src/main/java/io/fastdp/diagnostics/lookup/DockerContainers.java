package io.fastdp.diagnostics.lookup;

import com.google.common.base.Suppliers;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.diagnostics.lookup.ContainerRuntime.Inspected;
import io.fastdp.diagnostics.lookup.ContainerRuntime.Listed;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds the Docker container that owns a network interface of this host, and the interfaces that belong to a container.
 * It queries Docker only when needed, and caches the container list. Blocking; not thread-safe.
 */
public final class DockerContainers {
    /** The length of an id as Docker shows it. */
    public static final int SHORT_ID = 12;

    private final ContainerRuntime api;
    private final Supplier<List<Listed>> running = Suppliers.memoize(this::list);
    private Optional<String> failure = Optional.empty();

    public DockerContainers(ContainerRuntime api) {
        this.api = api;
    }

    /** Asks Docker anew for the name of an attached container. */
    public static Optional<String> nameOf(ContainerRuntime api, Attachment container) {
        return new DockerContainers(api).of(LocalInterface.of(container)).map(Listed::name);
    }

    /** The error, if a request to Docker failed. */
    public Optional<String> failure() {
        return failure;
    }

    List<Listed> running() {
        return running.get();
    }

    /** The container that has an interface. */
    public Optional<Listed> of(LocalInterface local) {
        return local.pod().isEmpty() && local.isAnonymous()
                ? running().stream()
                        .filter(each -> each.ports().contains(local.port())
                                || local.containerId().equals(Optional.of(each.id())))
                        .findFirst()
                : Optional.empty();
    }

    /** The interfaces in a container's network namespace. */
    List<LocalInterface> interfaces(Listed container, List<LocalInterface> all) {
        Supplier<String> byProcess = Suppliers.memoize(() ->
                "pid:" + inspect(container.networkOf()).map(Inspected::process).orElse(0) + ":");
        return all.stream()
                .filter(local -> local.identifier().startsWith("pid:")
                        ? (local.identifier() + ":").startsWith(byProcess.get())
                        : of(local)
                                .filter(owner -> owner.id().equals(container.networkOf()))
                                .isPresent())
                .toList();
    }

    /** Finds a container as Docker's commands do: by its id, its name, or a prefix of its id. */
    public Optional<Inspected> inspect(String text) {
        if (failure.isPresent()) {
            return Optional.empty();
        }
        try {
            return api.inspect(text);
        } catch (IOException e) {
            failed(e);
            return Optional.empty();
        }
    }

    private List<Listed> list() {
        try {
            return failure.isPresent() ? List.of() : api.running();
        } catch (IOException e) {
            failed(e);
            return List.of();
        }
    }

    private void failed(IOException e) {
        failure = Optional.of("cannot query Docker: " + LogMessageFormatter.singleLine(String.valueOf(e.getMessage())));
    }
}
