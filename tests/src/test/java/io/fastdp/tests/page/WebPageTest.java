package io.fastdp.tests.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the agent's web page, including its accessibility, in a real browser. */
@Tag("slow")
class WebPageTest {
    private static final int MOST_OCTETS = 300_000;
    private static final String DIAGNOSED = "document.querySelectorAll('#findings .todo').length === 3";

    /** A folder for pictures of the page, if they are wanted: {@code -Dfastdp.pictures=../docs/images}. */
    private static final Optional<Path> PICTURES =
            Optional.ofNullable(System.getProperty("fastdp.pictures")).map(Path::of);

    private static Browser browser;
    private static ClusterOnPage.Served cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = ClusterOnPage.of(100).serve();
        browser = Browser.start();
    }

    @AfterAll
    static void end() throws IOException {
        cluster.close();
        if (browser != null) { // It is null if the tests were skipped.
            browser.close();
        }
    }

    @Test
    void aHundredNodesFitIntoOneSmallFileThatAsksNobodyElse() throws IOException {
        browser.emulateScreen(1280, 1250, false);
        browser.open(cluster.address());
        browser.await(DIAGNOSED);
        picture("status-page.webp");

        assertThat(browser.evaluate("performance.getEntriesByType('navigation')[0].transferSize")
                        .asInt())
                .isBetween(1, MOST_OCTETS);
        assertThat(browser.evaluate("document.querySelectorAll('#nodes tbody tr').length")
                        .asInt())
                .isEqualTo(100);
        assertThat(browser.evaluate("document.querySelectorAll('#plots canvas').length")
                        .asInt())
                .isEqualTo(4);
        assertThat(browser.events("Network.requestWillBeSent"))
                .extracting(request -> URI.create(request.at("/request/url").asString()))
                .allMatch(url ->
                        !"http".equals(url.getScheme()) || url.getAuthority().startsWith("127.0.0.1:"))
                .allMatch(url -> List.of("http", "data", "about").contains(url.getScheme()));
        assertThat(complaints()).isEmpty();
    }

    @Test
    void itServesPeopleWhoSeeLittleOrNothing() throws IOException {
        browser.open(cluster.address());
        browser.await(DIAGNOSED);
        browser.evaluate("document.querySelectorAll('details').forEach(each => each.open = true)");
        browser.evaluate(axe() + "; true");
        // Colours do not depend on the width, nor the layout on colours.
        for (int width : List.of(1280, 360)) {
            browser.emulateScreen(width, 780, width == 360);

            // One row of a table is as good as another.
            JsonNode faults = browser.evaluate(
                    "axe.run({exclude: ['tbody tr:nth-child(n+5)']}, {resultTypes: ['violations']})"
                            + ".then(found => found.violations.filter(each => ['serious', 'critical'].includes(each.impact))"
                            + ".map(each => each.id + ': ' + each.nodes.map(node => node.html).slice(0, 3).join(' ')))");

            assertThat(faults).as("at a width of " + width).isEmpty();
            assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
                    .as("no scrolling sideways")
                    .isLessThanOrEqualTo(width);
        }
    }

    @Test
    void itIsReadOnAPhoneInTheDark() throws IOException {
        browser.emulateScreen(360, 780, true);
        browser.open(cluster.address());
        browser.await(DIAGNOSED);

        assertThat(browser.evaluate("getComputedStyle(document.documentElement).backgroundColor")
                        .asString())
                .isEqualTo("rgb(21, 24, 27)");
        assertThat(browser.evaluate("document.querySelector('#nodes td.number').getBoundingClientRect().right")
                        .asInt())
                .isLessThan(360);
    }

    @Test
    void allPlotsTellOfTheMomentUnderThePointer() {
        browser.emulateScreen(1280, 900, false);
        browser.open(cluster.address());
        browser.await(DIAGNOSED);
        String now =
                browser.evaluate("document.querySelector('#plots').innerText").asString();
        JsonNode plot = browser.evaluate(
                "(({x, y, width, height}) => [x + width / 2, y + height / 2])(document.querySelector('.u-over').getBoundingClientRect())");

        browser.call(
                "Input.dispatchMouseEvent",
                Map.of(
                        "type",
                        "mouseMoved",
                        "x",
                        plot.get(0).asInt(),
                        "y",
                        plot.get(1).asInt()));

        browser.await("/^At \\d\\d:\\d\\d$/.test(document.getElementById('hour').textContent)");
        assertThat(browser.evaluate("document.querySelector('#plots').innerText")
                        .asString())
                .isNotEqualTo(now);
    }

    @Test
    void whatOthersCallTheirNodesIsText() throws IOException {
        List<String> names = List.of(
                "<img src=x onerror=\"window.owned=1\">",
                "</script><script>window.owned=1</script>",
                "{{data}}$1\\",
                "'onmouseover='window.owned=1",
                "\u202eneddih\u0007\u001b[31m");
        try (ClusterOnPage.Served hostile = ClusterOnPage.named(5, names).serve()) {
            browser.open(hostile.address());

            assertThat(browser.evaluate(
                            "[...document.querySelectorAll('#nodes th bdi')].map(each => each.textContent)"))
                    .extracting(JsonNode::asString)
                    .containsExactlyInAnyOrder(names.get(0), names.get(1), names.get(2), names.get(3), "?neddih??[31m");
            assertThat(browser.evaluate("typeof window.owned").asString()).isEqualTo("undefined");
            assertThat(browser.evaluate("document.querySelectorAll('img, body script').length")
                            .asInt())
                    .isEqualTo(3);
        }
    }

    @Test
    void multicastSnoopingAddsAPlotAndASection() throws IOException {
        browser.emulateScreen(1280, 1100, false);
        try (ClusterOnPage.Served snooping = ClusterOnPage.of(20).withSnooping().serve()) {
            browser.open(snooping.address());

            assertThat(browser.evaluate("document.querySelector('#plots').innerText")
                            .asString())
                    .containsPattern("Multicast to other nodes\\s+[\\d.]+ Mbit/s sent\\s+[\\d.]+ Mbit/s suppressed");
            assertThat(browser.evaluate("document.getElementById('multicast').parentElement.innerText")
                            .asString())
                    .contains(
                            "1 group, by 2 subscribers",
                            "108 GB, 92% of all copies",
                            "worker-2, worker-3, worker-4 and 2 more: the agent runs without --multicast-snooping");
        }
    }

    @Test
    void isolatedNetworksAreListedWithTheirContainers() throws IOException {
        try (ClusterOnPage.Served isolated =
                ClusterOnPage.of(20).withIsolation().serve()) {
            browser.open(isolated.address());

            assertThat(browser.evaluate("document.getElementById('isolation').parentElement.innerText")
                            .asString())
                    .contains("10.32.1.0/24", "<b>web", "db: not isolated");
        }
    }

    @Test
    void dockerNetworksListTheContainersOfAllHostsAndASharedErrorIsShownOnce() throws IOException {
        browser.emulateScreen(1280, 1700, false);
        try (ClusterOnPage.Served docker = ClusterOnPage.of(4).withDocker().serve()) {
            browser.open(docker.address());

            assertThat(browser.evaluate("document.getElementById('networks').innerText")
                            .asString())
                    .containsSubsequence(
                            "all 10.32.0.0/12, 1 container",
                            "backup\tworker-3",
                            "shop 10.32.1.0/24, isolated, 2 containers",
                            "\n<b>web\tworker-1\t10.32.1.1",
                            "db, shop-db-1\tworker-2")
                    .doesNotContain("removed");
            assertThat(browser.evaluate("document.getElementById('nodes').innerText")
                            .asString())
                    .containsOnlyOnce("no ESP");
            assertThat(complaints()).isEmpty();
        }
    }

    @Test
    void firstScreenNamesAFaultOfAnotherNodeAndADeadNodeAmong200() throws IOException {
        browser.emulateScreen(1280, 800, false);
        try (ClusterOnPage.Served large = ClusterOnPage.of(200).withMembers().serve()) {
            browser.open(large.address());
            browser.await("document.querySelectorAll('#findings .todo').length === 4");
            browser.await("document.getElementById('nodes').innerText.includes('dead')");

            assertThat(browser.evaluate("""
                                    [...document.querySelectorAll('#findings > *')]
                                        .filter(each => each.getBoundingClientRect().bottom <= innerHeight)
                                        .map(each => each.innerText).join()""").asString())
                    .contains("worker-150: cannot save addresses", "10.0.0.88:6783 refuses connections");
            assertThat(browser.evaluate("document.querySelector('#nodes table').innerText")
                            .asString())
                    .containsPattern("(?s)<i>dead.*?Absent.*?down or cut off")
                    .containsPattern("(?s)worker-150.*?no space left on device\\s+0.8.0\\s+37")
                    .doesNotContain("worker-151");
            assertThat(complaints()).isEmpty();
        }
    }

    @Test
    void natTraversalNamesTunnelsAndWhyANodeHasNone() throws IOException {
        browser.emulateScreen(1280, 1100, false);
        try (ClusterOnPage.Served nat = ClusterOnPage.of(70).withNatTraversal().serve()) {
            browser.open(nat.address());

            assertThat(browser.evaluate("document.body.textContent").asString())
                    .contains("Through WireGuard to 10.0.0.2:6783", "NAT traversalon; 1 node through WireGuard")
                    .containsPattern("Relayed by worker-2.*No WireGuard tunnel: .* as symmetric NAT does");
        }
    }

    @Test
    void theKeyboardReachesAllThatCanBeOpenedInTheOrderOfThePage() {
        browser.emulateScreen(1280, 900, false);
        browser.open(cluster.address());
        browser.await(DIAGNOSED);
        List<String> reached = new ArrayList<>();

        for (int i = 0; i < 5; i++) {
            browser.press("Tab", '\t');
            reached.add(browser.evaluate("document.activeElement.id || document.activeElement.textContent")
                    .asString());
        }
        browser.press("Enter", '\r');

        assertThat(reached)
                .containsExactly(
                        "What was seen",
                        "What was seen",
                        "What was seen",
                        "find",
                        "This node, and 95 nodes reached over fastdp");
        assertThat(browser.evaluate("document.activeElement.parentElement.open").asBoolean())
                .isTrue();
    }

    @Test
    void theLossOfTheAgentIsShownWithTheTimeOfTheLastData() throws IOException {
        ClusterOnPage.Served mortal = ClusterOnPage.of(3).serve();
        browser.open(mortal.address());
        String last = browser.evaluate("document.getElementById('updated').textContent")
                .asString()
                .replace("As of ", "");

        mortal.close();
        browser.evaluate("again()");

        browser.await("document.getElementById('lost').textContent.includes('not answered since')");
        assertThat(browser.evaluate("document.getElementById('lost').textContent")
                        .asString())
                .contains(last);
    }

    @Test
    void onlyMarkedCommandsAreSetAsCode() {
        browser.open(cluster.address());
        browser.await(DIAGNOSED);

        assertThat(browser.evaluate("[...document.querySelectorAll('.todo code')].map(each => each.textContent)"))
                .extracting(JsonNode::asString)
                .containsExactly("fastdp doctor");
    }

    @Test
    void onlyTheSectionOnPoliciesSpeaksOfPods() {
        browser.open(cluster.address());

        assertThat(browser.evaluate(
                                "document.getElementById('policies').parentElement.remove(); document.body.innerText")
                        .asString())
                .contains("Container MTU")
                .doesNotContainIgnoringCase("pod");
    }

    private static List<String> complaints() {
        return browser.events("Log.entryAdded", "Runtime.exceptionThrown", "Runtime.consoleAPICalled").stream()
                .map(JsonNode::toString)
                .toList();
    }

    private static String axe() throws IOException {
        String jar = "/META-INF/resources/webjars/axe-core/";
        try (InputStream version =
                WebPageTest.class.getResourceAsStream("/META-INF/maven/org.webjars.npm/axe-core/pom.properties")) {
            Properties properties = new Properties();
            properties.load(version);
            try (InputStream script =
                    WebPageTest.class.getResourceAsStream(jar + properties.getProperty("version") + "/axe.min.js")) {
                return new String(script.readAllBytes(), UTF_8);
            }
        }
    }

    private static void picture(String name) throws IOException {
        if (PICTURES.isPresent()) {
            Files.write(PICTURES.get().resolve(name), browser.picture());
        }
    }
}
