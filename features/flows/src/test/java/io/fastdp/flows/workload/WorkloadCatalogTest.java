package io.fastdp.flows.workload;

import static io.fastdp.flows.history.Rows.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.Rows;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkloadCatalogTest {
    /** The pods were active in this order, and none runs now. */
    private static WorkloadCatalog catalog(FlowEnd... pods) {
        List<FlowRow> rows = IntStream.range(0, pods.length)
                .mapToObj(i -> Rows.later(Rows.allowed(pods[i], Rows.outside(1), 80), i))
                .toList();
        return new WorkloadCatalog(List.of(pods), Set.of(), rows);
    }

    private static List<String> selectors(FlowEnd... pods) {
        WorkloadCatalog catalog = catalog(pods);
        return catalog.in("shop").stream()
                .map(each -> catalog.isOneOff(each)
                        ? "one-off"
                        : catalog.selector(each)
                                .map(it -> it.labels().toString())
                                .orElse("none"))
                .toList();
    }

    private static FlowEnd task(String dag, String task, String suffix) {
        return pod(
                "",
                dag + "-" + task + "-" + suffix,
                "component=worker",
                "dag_id=" + dag,
                "task_id=" + task,
                "run_id=" + suffix,
                "try_number=1",
                "airflow-worker=17",
                "airflow_version=2.9.3");
    }

    @Test
    void runsOfATaskAreOneWorkloadHoweverManyThereAre() {
        List<String> expected = List.of("component=worker,dag_id=sales,task_id=load");

        assertThat(selectors(task("sales", "load", "k3x9w2pq"))).isEqualTo(expected);
        assertThat(selectors(task("sales", "load", "k3x9w2pq"), task("sales", "load", "m7c4t8zd")))
                .isEqualTo(expected);
        assertThat(selectors(
                        task("sales", "load", "k3x9w2pq"),
                        task("sales", "load", "uoaeiuoa"),
                        task("stock", "count", "b5n6r2vh")))
                .containsExactly(expected.get(0), "component=worker,dag_id=stock,task_id=count");
    }

    @Test
    void labelThatDiffersBetweenRunsIsNotSelected() {
        assertThat(selectors(
                        pod("Job", "import-x7k2p", "team=a", "ticket=red"),
                        pod("Job", "import-b5n6r", "team=a", "ticket=blue")))
                .containsExactly("team=a");
    }

    @Test
    void revisionsAreOneWorkload() {
        Function<String, FlowEnd> revision = name -> pod(
                "Deployment",
                name + "-deployment",
                "app=" + name,
                "serving.knative.dev/configuration=hello",
                "serving.knative.dev/revision=" + name,
                "serving.knative.dev/serviceUID=a-1");

        assertThat(selectors(revision.apply("hello-00001"))).containsExactly("serving.knative.dev/configuration=hello");
        assertThat(selectors(revision.apply("hello-00001"), revision.apply("hello-00002")))
                .containsExactly("serving.knative.dev/configuration=hello");
        assertThat(selectors(
                        pod("Deployment", "web-v1", "app=web", "version=v1"),
                        pod("Deployment", "web-v2", "app=web", "version=v2")))
                .containsExactly("app=web");
    }

    @Test
    void commitNeverTellsWorkloadsApart() {
        assertThat(selectors(
                        pod("Deployment", "api", "app=shop", "git=4f2a9c1", "process=api"),
                        pod("Deployment", "jobs", "app=shop", "git=77be01d", "process=jobs")))
                .containsExactly("app=shop,process=api", "app=shop,process=jobs");
    }

    @Test
    void relabelledWorkloadIsSelectedByItsPresentLabels() {
        FlowEnd old = pod("Deployment", "web", "app=web");
        FlowEnd present = pod("Deployment", "web", "app.kubernetes.io/name=web");

        assertThat(selectors(old, present)).containsExactly("app.kubernetes.io/name=web");
        assertThat(catalog(old, present).successor(old)).isEqualTo(present);
    }

    @Test
    void namesakesAreSeparate() {
        FlowEnd web = pod("Deployment", "shop", "app=shop", "component=web");
        FlowEnd db = pod("StatefulSet", "shop", "app=shop", "component=db");
        FlowEnd dbOfLastRelease = Rows.app("shop", db.labels());
        EndNames names = new EndNames(List.of(web, db, dbOfLastRelease));

        assertThat(selectors(dbOfLastRelease, web, db))
                .containsExactly("app=shop,component=web", "app=shop,component=db");
        assertThat(Stream.of(web, db, dbOfLastRelease).map(names::text))
                .containsExactly("shop/deployment/shop", "shop/statefulset/shop", "shop/statefulset/shop");
        assertThat(Stream.of("shop", "shop/shop", "statefulset/shop", "shop/statefulset/shop"))
                .allMatch(text -> names.isNamed(db, text));
        assertThat(names.isNamed(web, "statefulset/shop")).isFalse();
    }

    @Test
    void jobWithTheLabelsOfADeploymentIsToldApartByItsController() {
        assertThat(selectors(
                        pod("Job", "migrate", "app=web", "job-name=migrate"),
                        pod("Deployment", "web", "app=web", "pod-template-hash")))
                .containsExactly("app=web,job-name", "app=web,pod-template-hash");
    }

    @Test
    void podsOfKubectlRunDoNotRecurEvenWithALabelOfAWebhook() {
        assertThat(selectors(
                        pod("", "debug", "run=debug", "mesh=on"),
                        pod("", "shell", "run=shell", "mesh=on"),
                        pod("", "tmp-x7k2p", "run=tmp-x7k2p", "mesh=on"),
                        pod("", "tmp-b5n6r", "run=tmp-b5n6r", "mesh=on"),
                        pod("Deployment", "web", "app=web", "mesh=on")))
                .containsExactly("one-off", "one-off", "one-off", "app=web");
        assertThat(selectors(pod("", "agent-x7k2p", "jenkins=agent"), pod("", "agent-b5n6r", "jenkins=agent")))
                .containsExactly("jenkins=agent");
    }

    @Test
    void taskWithOnlyTheLabelsOfItsRunHasNoSelector() {
        assertThat(selectors(
                        pod("CronJob", "backup", "job-name"),
                        pod("Workflow", "ci-x7k2p", "workflows.argoproj.io/workflow=ci-x7k2p")))
                .containsExactly("none", "none");
    }

    @Test
    void containersOfOneNameGetTheirHosts() {
        List<FlowEnd> all = List.of(
                FlowEnd.container("web").on("a"),
                FlowEnd.container("web").on("b"),
                FlowEnd.container("db").on("a"));
        EndNames names = new EndNames(all);

        assertThat(all).map(names::text).containsExactly("web@a", "web@b", "db");
        assertThat(all).map(each -> names.isNamed(each, "web@b")).containsExactly(false, true, false);
    }
}
