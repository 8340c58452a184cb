package io.fastdp.policy.enforcement;

import static io.fastdp.policy.enforcement.Objects.namespace;
import static io.fastdp.policy.enforcement.Objects.object;
import static io.fastdp.policy.enforcement.Objects.pod;
import static io.fastdp.policy.testing.StateFeeder.feed;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.WarningEvent;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.NamespacedName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PolicyErrorReporterTest {
    private static final String NODE = "n1";

    private final PolicyState state = new PolicyState(CompilerSettings.of(NODE));
    private final List<WarningEvent> events = new ArrayList<>();
    private int status = 201;
    private String answer = "no";
    private long now;
    private final PolicyErrorReporter mistakes = new PolicyErrorReporter(
            NODE,
            warning -> {
                events.add(warning);
                if (status != 201) {
                    throw ApiException.refused("create an event", status, answer, Optional.empty());
                }
            },
            Runnable::run,
            () -> Duration.ofNanos(now));

    PolicyErrorReporterTest() {
        feed(state, Kind.NAMESPACE, namespace("shop"));
        feed(state, Kind.POD, pod("web-0", NODE, "web", "10.32.0.2", "main"));
        for (Kind kind : Kind.values()) {
            state.listed(kind);
        }
    }

    private void put(String policy, String app, String port) {
        feed(
                state,
                Kind.NETWORK_POLICY,
                object("{'metadata':{'namespace':'shop','name':'" + policy + "'},'spec':{'podSelector':{'matchLabels':"
                        + "{'app':'" + app + "'}},'ingress':[{'ports':[{'port':" + port + "}]}]}}"));
        mistakes.changed();
    }

    private void look(int times) {
        for (int i = 0; i < times; i++) {
            state.compile();
            mistakes.find(state, Set.of(), Map.of(new NamespacedName("shop", "a"), "uid-a"));
            mistakes.sendNextEvent();
        }
    }

    @Test
    void eachIsAnEventOnceWhileItIsThere() {
        put("a", "web", "0");
        put("elsewhere", "db", "0");
        look(3);

        assertThat(events).singleElement().satisfies(event -> {
            assertThat(event.object().uid()).isEqualTo("uid-a");
            assertThat(event.text()).contains("port", "The rule allows nothing until this is corrected");
        });
        assertThat(mistakes.all()).hasSize(2);

        put("a", "web", "80");
        look(1);
        put("a", "web", "0");
        look(2);

        assertThat(events).hasSize(2);
        assertThat(events.get(0)).as("the same for each node that tells it").isEqualTo(events.get(1));
    }

    @Test
    void missingRightIsRespected() {
        status = 403;
        answer = "events is forbidden: User \"weave-net\" cannot create resource \"events\" in API group \"\" in the"
                + " namespace \"shop\"";
        put("a", "web", "0");
        put("b", "web", "0");

        look(5);
        assertThat(events).hasSize(1);

        status = 201;
        now += Duration.ofMinutes(10).toNanos();
        look(5);

        assertThat(events).as("the right was granted later").hasSize(3);
    }

    /** As where a namespace is being deleted. */
    @Test
    void refusalOfOneEventDoesNotEndOthers() {
        status = 403;
        answer =
                "events \"a.1\" is forbidden: unable to create new content in namespace shop because it is being terminated";
        put("a", "web", "0");
        put("b", "web", "0");

        look(5);

        assertThat(events).hasSize(2);
    }

    @Test
    void eventsWaitWhileTheServerIsAway() {
        status = 503;
        put("a", "web", "0");
        look(5);
        assertThat(events).hasSize(1);

        status = 201;
        now += Duration.ofMinutes(1).toNanos();
        look(5);

        assertThat(events).hasSize(2);
    }

    @Test
    void eventOfAnotherNodeIsEnough() {
        status = 409;
        put("a", "web", "0");
        put("b", "web", "0");

        look(5);

        assertThat(events).hasSize(2);
    }

    @Test
    void floodOfErrorsIsReportedInPart() {
        for (int i = 0; i < 300; i++) {
            put("p" + i, "web", "0");
        }

        look(300);

        assertThat(events).hasSize(100);
    }
}
