package io.fastdp.tests.cni;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.tests.cni.FakeAgent.Step;
import io.fastdp.tests.cni.Plugin.Answer;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the CNI plugin's C program, built with sanitizers, which report on its standard error. */
class FastdpCniTest {
    private static final String CONFIG = "{\"cniVersion\": \"1.0.0\", \"type\": \"weave-net\"}";
    private static final int MEBIBYTE = 1 << 20;
    /** A process each, so fewer than for a parser of ours. */
    private static final int ROUNDS = Integer.getInteger("fastdp.fuzz.iterations", 5_000) / 50;

    @TempDir
    private static Path built;

    @TempDir
    private Path folder;

    private Path socket = Path.of("");
    private Plugin plugin = new Plugin(List.of(), Map.of());

    @BeforeAll
    static void build() throws Exception {
        compile(
                "cc",
                "-g",
                "-fsanitize=address,undefined",
                "-fno-sanitize-recover=all",
                "-o",
                built.resolve("weave-net").toString());
    }

    private static void compile(String compiler, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(compiler, "-std=c11", "-Wall", "-Wextra", "-Werror"));
        command.addAll(List.of(options));
        command.add("../platforms/cni/src/main/c/fastdp-cni.c");
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor())
                .as(compiler)
                .isZero();
    }

    /** Needs Debian's gcc-aarch64-linux-gnu and libc6-dev-arm64-cross. */
    @Test
    @Tag("slow")
    void itCompilesForArm64() throws Exception {
        String compiler = "aarch64-linux-gnu-gcc";
        KernelAccess.requirePrograms(compiler);

        compile(compiler, "-O2", "-static", "-o", folder.resolve("arm64").toString());

        // e_machine of elf.h: EM_AARCH64
        assertThat(Files.readAllBytes(folder.resolve("arm64"))[18]).isEqualTo((byte) 183);
    }

    @BeforeEach
    void pluginOfAnAgent() {
        socket = folder.resolve("cni.sock");
        plugin = new Plugin(
                List.of(built.resolve("weave-net").toString()),
                Map.of("CNI_COMMAND", "ADD", "FASTDP_CNI_SOCKET", socket.toString(), "CNI_PATH", folder.toString()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 255})
    void theAgentIsAskedAndItsAnswerRepeated(int status) throws Exception {
        try (FakeAgent agent = FakeAgent.listen(socket, Step.answer(status + "\n{\"ips\":\0\377[]}\n"))) {
            Answer answer =
                    plugin.with("CNI_ARGS", "K=V;x=é").with("OTHER", "1").call(CONFIG);

            assertThat(answer.errors()).isEmpty();
            assertThat(answer.status()).isEqualTo(status);
            assertThat(answer.output()).isEqualTo("{\"ips\":\0\377[]}\n");
            assertThat(agent.requests())
                    .containsExactly("fastdp-cni 1\nCNI_COMMAND=ADD\0CNI_ARGS=K=V;x=Ã©\0CNI_PATH=" + folder
                            + "\0PROGRAM=weave-net\0\0" + CONFIG);
        }
    }

    @Test
    void anAgentThatIsNotThereIsSaid() throws Exception {
        Answer absent = plugin.call(CONFIG);
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(socket))
                .close();
        Answer refused = plugin.call(CONFIG);

        assertThat(List.of(absent, refused)).extracting(Answer::status).containsOnly(1);
        assertThat(absent.output()).isEqualTo(unreachable("No such file or directory"));
        assertThat(refused.output()).isEqualTo(unreachable("Connection refused"));
    }

    /** Else the runtime repeats it for as long as no agent comes. */
    @Test
    void whereNoAgentListensADelIsDoneAndLeftForTheNext() throws Exception {
        script(folder, "host-local", "cat > " + folder.resolve("asked") + "; echo $CNI_COMMAND");
        String config = "{\"name\":\"w\",\"a\":{\"type\":\"no\"},\"ipam\":{\"x\":[],\"type\":\"host-local\"}}";

        Answer answer = plugin.with("CNI_COMMAND", "DEL")
                .with("CNI_CONTAINERID", "c1")
                .with("CNI_IFNAME", "eth0")
                .call(config);

        assertThat(answer.status() + answer.output() + answer.errors()).isEqualTo("0");
        assertThat(folder.resolve("asked")).hasContent(config);
        assertThat(Files.readString(folder.resolve("deleted/c1:eth0:weave-net")))
                .isEqualTo("fastdp-cni 1\nCNI_COMMAND=DEL\0CNI_CONTAINERID=c1\0CNI_IFNAME=eth0\0CNI_PATH=" + folder
                        + "\0PROGRAM=weave-net\0IPAM_STATUS=0\0IPAM_RESULT=DEL\n\0\0" + config);
    }

    @Test
    void withoutAnAgentDelSucceedsAndCheckFailsForAnUnmountedNamespace() throws Exception {
        Plugin ofPod = plugin.with("CNI_CONTAINERID", "c1")
                .with("CNI_IFNAME", "eth0")
                .with(
                        "CNI_NETNS",
                        Files.createFile(folder.resolve("mount-point")).toString());

        Answer deleted = ofPod.with("CNI_COMMAND", "DEL").call(CONFIG);
        Answer checked = ofPod.with("CNI_COMMAND", "CHECK").call(CONFIG);

        assertThat(deleted.status() + deleted.output() + deleted.errors()).isEqualTo("0");
        assertThat(folder.resolve("deleted/c1:eth0:weave-net")).exists();
        assertThat(checked.output()).isEqualTo(error(8, "there is no network namespace " + folder + "/mount-point"));
    }

    /** Some runtimes recreate a pod whose CHECK fails, and Nomad needs that after a reboot. */
    @ParameterizedTest
    @CsvSource({
        "'', false",
        "link add eth0 type veth, false",
        "link add eth01 up type veth, false",
        "link add eth0 up type veth, true",
        "link add k6t type bridge;link add eth0-nic up master k6t type veth peer netns OUTSIDE, true",
        "link add k6t type bridge;link add other up master k6t type veth, false"
    })
    void withoutAnAgentCheckLooksForTheInterface(String commands, boolean passes) throws Exception {
        KernelAccess.requireRoot();
        KernelAccess.requirePrograms("ip");
        try (NetworkNamespace pod = NetworkNamespace.create();
                NetworkNamespace outside = NetworkNamespace.create()) {
            String descriptors = "/proc/" + ProcessHandle.current().pid() + "/fd/";
            Path batch = Files.writeString(
                    folder.resolve("batch"),
                    commands.replace(';', '\n').replace("OUTSIDE", descriptors + outside.fd()));
            ProcessBuilder ip = new ProcessBuilder("ip", "-batch", batch.toString()).inheritIO();
            assertThat(pod.call(() -> ip.start().waitFor())).isZero();

            Answer answer = plugin.with("CNI_COMMAND", "CHECK")
                    .with("CNI_IFNAME", "eth0")
                    .with("CNI_NETNS", descriptors + pod.fd())
                    .call(CONFIG);

            assertThat(answer.errors()).isEmpty();
            assertThat(answer.status()).isEqualTo(passes ? 0 : 1);
            assertThat(answer.output().contains("is missing or down")).isEqualTo(!passes);
        }
    }

    @Test
    void theAgentIsNotNeededToTellTheVersions() throws Exception {
        Plugin asking = plugin.with("CNI_COMMAND", "VERSION");
        String versions = ",\"supportedVersions\":"
                + "[\"0.1.0\",\"0.2.0\",\"0.3.0\",\"0.3.1\",\"0.4.0\",\"1.0.0\",\"1.1.0\"]}\n";

        Answer repeated = asking.call("{\"cniVersion\": \"0.4.0\"}");
        Answer unreadable = asking.call("{\"cniVersion\": \"0.4.0");

        assertThat(repeated.status()).isZero();
        assertThat(repeated.output()).isEqualTo("{\"cniVersion\":\"0.4.0\"" + versions);
        assertThat(unreadable.output()).isEqualTo("{\"cniVersion\":\"1.1.0\"" + versions);
    }

    @Test
    void withoutTheAgentItIsNotAvailable() throws Exception {
        Answer answer = plugin.with("CNI_COMMAND", "STATUS").call(CONFIG);

        assertThat(answer.status()).isEqualTo(1);
        assertThat(answer.output()).contains("\"code\":50,");
    }

    @Test
    void anAgentThatTakesNoConnectionIsGivenUp() throws Exception {
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(socket);
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                SocketChannel one = SocketChannel.open(StandardProtocolFamily.UNIX);
                SocketChannel other = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(address, 1);
            one.connect(address);
            other.connect(address);

            Answer answer = plugin.call(CONFIG);

            assertThat(answer.output()).isEqualTo(unreachable("it does not accept the connection"));
        }
    }

    @Test
    void anAgentThatDoesNotAnswerIsGivenUp() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        Step silence = (agent, connection) -> {
            try {
                end.await(60, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
        try (FakeAgent agent = FakeAgent.listen(socket, silence)) {
            Answer answer = plugin.with("FASTDP_CNI_TIMEOUT", "1").call(CONFIG);

            assertThat(agent.requests()).isEmpty();
            assertThat(answer.output()).isEqualTo(unreachable("it does not respond"));
        } finally {
            end.countDown();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "exec host-local"})
    void aConnectionCutBeforeAWholeLineIsNoAnswer(String cut) throws Exception {
        try (FakeAgent agent = FakeAgent.listen(socket, Step.answer(cut))) {
            Answer answer = plugin.call(CONFIG);

            assertThat(agent.requests()).hasSize(1);
            assertThat(answer.output()).isEqualTo(unreachable("it closed the connection without a response"));
        }
    }

    @Test
    void anAnswerIsReadThoughTheAgentReadsNothing() throws Exception {
        try (FakeAgent agent = FakeAgent.listen(socket, Step.blurt("1\n{\"code\":7}\n"))) {
            for (int size : new int[] {0, 1, 3 * MEBIBYTE}) {
                Answer answer = plugin.call("x".repeat(size));

                assertThat(agent.requests()).isEmpty();
                assertThat(answer.status()).isEqualTo(1);
                assertThat(answer.output()).isEqualTo("{\"code\":7}\n");
            }
        }
    }

    @Test
    void fourMebibytesPassBothWaysAndNoMore() throws Exception {
        String largest = "x".repeat(4 * MEBIBYTE);
        try (FakeAgent agent = FakeAgent.listen(
                socket, Step.answer("0\n" + largest.substring(2)), Step.answer("0\n" + largest.substring(1)))) {
            Answer passes = plugin.call(largest);
            Answer tooLargeAnswer = plugin.call(CONFIG);
            Answer tooLargeConfig = plugin.call(CONFIG + largest);

            assertThat(passes.output()).hasSize(4 * MEBIBYTE - 2);
            assertThat(agent.requests()).first().asString().endsWith(largest);
            assertThat(tooLargeAnswer.output())
                    .isEqualTo(error(100, "fastdp's agent responded with more than 4194304 bytes"));
            assertThat(tooLargeConfig.output()).isEqualTo(error(6, "the configuration is larger than 4194304 bytes"));
        }
    }

    @Test
    void aPluginIsRunForTheAgentWhichHearsWhatItSaid() throws Exception {
        Path plugins = Files.createDirectory(folder.resolve("plugins"));
        script(plugins, "host-local", "printf '%s\\000' $CNI_COMMAND; cat /dev/stdin; exit 3");
        String input = "y".repeat(200_000);
        try (FakeAgent agent = FakeAgent.listen(
                socket,
                Step.answer("exec host-local\n" + input),
                Step.answer("exec host-local\nz"),
                Step.answer("0\nok"))) {
            Answer answer = plugin.with("CNI_PATH", folder + "::" + plugins).call(CONFIG);

            assertThat(answer.errors()).isEmpty();
            assertThat(answer.output()).isEqualTo("ok");
            String first = agent.requests().get(0);
            String asked = first.substring(0, first.length() - CONFIG.length() - 1);
            assertThat(agent.requests().subList(1, 3))
                    .containsExactly(
                            asked + "IPAM_STATUS=3\0IPAM_RESULT=ADD" + input + "\0\0" + CONFIG,
                            asked + "IPAM_STATUS=3\0IPAM_RESULT=ADDz\0\0" + CONFIG);
        }
    }

    @Test
    void aPluginTakesBackWhatItDidForACallThatFailed() throws Exception {
        script(folder, "host-local", "echo $CNI_COMMAND $CNI_ARGS $(cat) > " + folder + "/said; echo {}; exit 1");
        try (FakeAgent agent = FakeAgent.listen(socket, Step.answer("undo host-local\n{\"a\":1}\0{\"code\":7}\n"))) {
            Answer answer = plugin.with("CNI_ARGS", "K=V").call(CONFIG);

            assertThat(agent.requests()).hasSize(1);
            assertThat(answer.errors()).isEmpty();
            assertThat(answer.status()).isEqualTo(1);
            assertThat(answer.output()).isEqualTo("{\"code\":7}\n");
            assertThat(folder.resolve("said")).hasContent("DEL K=V {\"a\":1}");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a/b, '\"a/b\" is not a valid plugin name'",
        "'', '\"\" is not a valid plugin name'",
        ".., there is no plugin \"..\" in CNI_PATH (%s)",
        "absent, there is no plugin \"absent\" in CNI_PATH (%s)",
        "loud, %s/loud printed more than 1 MiB",
        "slow, %s/slow timed out",
        "good, fastdp's agent requested more than 2 plugins",
    })
    void aPluginThatCannotBeRunIsSaid(String type, String message) throws Exception {
        script(folder, "loud", "head -c 1048577 /dev/zero; exec sleep 30");
        script(folder, "slow", "exec sleep 30");
        script(folder, "good", "");
        try (FakeAgent agent = FakeAgent.listen(socket, Step.answer("exec " + type + "\n{}"))) {
            Answer answer = (type.equals("slow") ? plugin.with("FASTDP_CNI_TIMEOUT", "1") : plugin).call(CONFIG);

            assertThat(agent.requests()).isNotEmpty();
            assertThat(answer.errors()).isEmpty();
            assertThat(answer.output()).isEqualTo(error(100, message.replace("%s", folder.toString())));
        }
    }

    @Test
    void aPluginThatDiesIsToldAsAShellWould() throws Exception {
        script(folder, "dies", "kill -9 $$");
        Path broken = script(folder, "broken", "");
        Files.writeString(broken, "#!/nowhere\n");
        try (FakeAgent agent = FakeAgent.listen(
                socket, Step.answer("exec dies\n"), Step.answer("exec broken\n"), Step.answer("1\n"))) {
            Answer answer = plugin.call(CONFIG);

            assertThat(agent.requests().get(1)).contains("\0IPAM_STATUS=137\0IPAM_RESULT=\0\0");
            assertThat(agent.requests().get(2)).contains("\0IPAM_STATUS=127\0IPAM_RESULT=\0\0");
            assertThat(answer.errors()).isEqualTo("fastdp-cni: cannot run " + broken + ": No such file or directory\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "256\n", "-1\n", "0 \n", "0000\n", "exec\n", "execute x\n", "{}\n", "\0000\n"})
    void anAnswerThatIsNoneIsSaid(String nonsense) throws Exception {
        try (FakeAgent agent = FakeAgent.listen(socket, Step.answer(nonsense))) {
            Answer answer = plugin.call(CONFIG);

            assertThat(agent.requests()).hasSize(1);
            assertThat(answer.errors()).isEmpty();
            assertThat(answer.output())
                    .isEqualTo(error(
                            100, "the response of fastdp's agent has neither an exit status nor a plugin to run"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiter = '|',
            value = {
                "{\"cniVersion\":\"0.3.1\"} | 0.3.1",
                " { \"a\" : {\"cniVersion\":\"1\"}, \"b\":[\"cniVersion\"], \"cniVersion\" : \"1.1.0\" | 1.1.0",
                "{\"a\":\"\\\"cniVersion\\\":\\\"1\\\"\",\"cniVersion\":\"0.4.0\"} | 0.4.0",
                "{\"a\":\"cniVersion\",\"b\":\"1.0.0\"} | ``",
                "{\"a\":{\"cniVersion\":\"1.0.0\"}} | ``",
                "[\"cniVersion\"] | ``",
                "{\"cniVersion\":\"\"} | ``",
                "{\"cniVersion\":\"1\\\"\"} | ``",
                "{\"cniVersion\":1} | ``",
                "{\"cniVersion\":[\"1.0.0\"]} | ``",
                "{\"cniVersion\":\"1.0 | ``",
                "{\"cniVersion\" | ``",
                "\"cniVersion\":\"1.0.0\" | ``",
                "`` | ``",
                "\\ | ``",
            })
    void errorsHaveTheVersionOfTheConfiguration(String config, String version) throws Exception {
        String expected = unreachable("No such file or directory")
                .replace("\"cniVersion\":\"1.0.0\",", version.isEmpty() ? "" : "\"cniVersion\":\"" + version + "\",");

        assertThat(plugin.call(config).output()).isEqualTo(expected);
    }

    @Test
    void whatItPrintsIsJsonWhateverThePath() throws Exception {
        String longest = "x".repeat(107);

        assertThat(plugin.with("FASTDP_CNI_SOCKET", "/a\"\\\n\tß").call(CONFIG).output())
                .contains(" on /a\\\"\\\\????: No such file");
        assertThat(plugin.with("FASTDP_CNI_SOCKET", longest).call(CONFIG).output())
                .contains("\"code\":11,");
        assertThat(plugin.with("FASTDP_CNI_SOCKET", longest + "x").call(CONFIG).output())
                .isEqualTo(error(4, "FASTDP_CNI_SOCKET is longer than 107 characters"));
        assertThat(plugin.with("FASTDP_CNI_TIMEOUT", "soon").call(CONFIG).output())
                .isEqualTo(error(4, "FASTDP_CNI_TIMEOUT is not a number of seconds from 1 to 3600"));
    }

    /** Whatever comes from the runtime and from the agent, it ends, prints an error or the answer, and the sanitizers are silent. */
    @Test
    @Tag("slow")
    void nothingThatComesInBreaksIt() throws Exception {
        Random random = new Random(5);
        script(folder, "host-local", "cat");
        List<String> answers = List.of(
                "0\n{\"ips\":[]}",
                "1\n{\"code\":7}",
                "exec host-local\n{\"a\":1}",
                "exec x\n",
                "undo host-local\n{}\0{\"code\":7}");
        String[] next = {""};
        Step step = (agent, connection) -> Step.answer(next[0]).serve(agent, connection);
        // Looking for leaks takes most of the time of a process that ends at once.
        Plugin quick = plugin.with("ASAN_OPTIONS", "detect_leaks=0");
        try (FakeAgent agent = FakeAgent.listen(socket, step)) {
            for (int i = 0; i < ROUNDS; i++) {
                next[0] = mutate(random, answers.get(random.nextInt(answers.size())));
                String config = mutate(random, CONFIG);
                String variable =
                        mutate(random, "K8S_POD_NAME=a;IgnoreUnknown=1").replace('\0', '0');

                Answer answer = quick.with("CNI_ARGS", variable).call(config.getBytes(ISO_8859_1));

                String input = "round " + i + ": config <" + config + ">, answer <" + next[0] + ">";
                assertThat(answer.errors()).as(input).isEmpty();
                if (!next[0].matches("(?s)(\\d+(\0.*)?|undo .*)\n.*")) {
                    assertThat(answer.status()).as(input).isEqualTo(1);
                    assertThat(answer.output())
                            .as(input)
                            .matches("\\{(\"cniVersion\":\"[0-9.]+\",)?\"code\":\\d+,"
                                    + "\"msg\":\"([ !#-\\[\\]-~]|\\\\[\"\\\\])*\"}\n");
                }
            }
            assertThat(agent.requests()).hasSizeGreaterThanOrEqualTo(ROUNDS);
        }
    }

    private static String mutate(Random random, String text) {
        StringBuilder mutated = new StringBuilder(text);
        for (int changes = random.nextInt(4); changes > 0 && mutated.length() > 0; changes--) {
            int at = random.nextInt(mutated.length());
            switch (random.nextInt(4)) {
                case 0 -> mutated.setCharAt(at, (char) random.nextInt(256));
                case 1 -> mutated.setCharAt(at, "\"\\{}[]:\n\0".charAt(random.nextInt(9)));
                case 2 -> mutated.setLength(at);
                default -> mutated.insert(at, mutated.substring(random.nextInt(mutated.length())));
            }
        }
        return mutated.toString();
    }

    private static Path script(Path where, String name, String body) throws IOException {
        Path file = Files.writeString(where.resolve(name), "#!/bin/sh\n" + body + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private String unreachable(String reason) {
        return error(11, "fastdp's agent cannot be reached on " + socket + ": " + reason + "; try again later");
    }

    private static String error(int code, String message) {
        return "{\"cniVersion\":\"1.0.0\",\"code\":" + code + ",\"msg\":\"" + message.replace("\"", "\\\"") + "\"}\n";
    }
}
