package io.fastdp.cni;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.InterfaceOptions;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.attach.PodRoute;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.testing.FakeBridge;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class CniPluginTest {
    /** Checks the plugin's output with a parser other than its own. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final String CONFIG = "{'cniVersion':'1.1.0','name':'weave','type':'weave-net','ipam':{}}";
    private static final String GC = "{'cniVersion':'1.1.0','name':'weave','cni.dev/valid-attachments':["
            + "{'containerID':'here','ifname':'eth0'},{'containerID':'here','ifname':'net2'}]}";
    private static final String WITHOUT_ADDRESS = "{'cniVersion':'1.1.0','name':'w','ipam':{'type':'none'}}";
    private static final String NET1 = " CNI_CONTAINERID=c1 CNI_IFNAME=net1 CNI_NETNS=/run/netns/pod";
    private static final String SANDBOX = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    private static final Cidr ADDRESS = Cidr.parse("10.32.0.1/12");
    private static final int MUTATIONS = Integer.getInteger("fastdp.fuzz.iterations", 10_000);

    private final FakeBridge pods = new FakeBridge();
    private final List<Duration> waits = new ArrayList<>();

    @TempDir
    private static Path folder;

    private final DeferredDeletes missed = new DeferredDeletes(folder.resolve("deleted"));

    @Test
    void supportedVersionsAreListed() {
        JsonNode answer = ok("CNI_COMMAND=VERSION", "");

        assertThat(answer.path("cniVersion").asString()).isEqualTo("1.1.0");
        assertThat(answer.path("supportedVersions").toString())
                .isEqualTo("[\"0.1.0\",\"0.2.0\",\"0.3.0\",\"0.3.1\",\"0.4.0\",\"1.0.0\",\"1.1.0\"]");
    }

    @Test
    void theAllocatorPluginAssignsTheSameAddressAgain() {
        JsonNode first = ok("CNI_COMMAND=ADD CNI_CONTAINERID=c1 PROGRAM=weave-ipam", CONFIG);

        assertThat(ok("CNI_COMMAND=ADD CNI_CONTAINERID=c1 PROGRAM=weave-ipam", CONFIG))
                .isEqualTo(first);
        assertThat(first.path("ips").toString()).isEqualTo("[{\"address\":\"10.32.0.1/12\"}]");
        assertThat(pods.held).containsOnlyKeys("c1@weave");
    }

    /** The configuration also contains the fields of the main plugin. */
    @ParameterizedTest
    @ValueSource(strings = {"'type':'bridge','bridge':'br0','isGateway':true,'ipMasq':true", "'type':'ptp','mtu':500"})
    void theAllocatorPluginIgnoresFieldsOfTheMainPlugin(String theirs) {
        String config = "{'cniVersion':'1.1.0','name':'w','ipam':{'type':'weave-ipam'}," + theirs + "}";

        JsonNode result = ok("CNI_COMMAND=ADD CNI_CONTAINERID=c1 PROGRAM=weave-ipam", config);

        assertThat(result.path("ips").toString()).isEqualTo("[{\"address\":\"10.32.0.1/12\"}]");
        pods.allocates = false;
        assertThat(failed("CNI_COMMAND=STATUS PROGRAM=weave-ipam", config)
                        .path("msg")
                        .asString())
                .startsWith("IPAM cannot allocate addresses");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0.2.0 | {'cniVersion':'0.2.0','ip4':{'ip':'10.32.0.1/12','gateway':'10.32.0.9'},'dns':{}}",
                "0.4.0 | {'cniVersion':'0.4.0','ips':[{'version':'4','address':'10.32.0.1/12','gateway':'10.32.0.9'}],'dns':{}}",
                "1.0.0 | {'cniVersion':'1.0.0','ips':[{'address':'10.32.0.1/12','gateway':'10.32.0.9'}],'dns':{}}",
            })
    void eachVersionHasItsOwnShapeOfResult(String version, String expected) {
        String config = "{'cniVersion':'" + version + "','name':'weave','ipam':{'gateway':'10.32.0.9'}}";

        JsonNode result = ok("CNI_COMMAND=ADD CNI_CONTAINERID=c1 PROGRAM=weave-ipam", config);

        assertThat(result.toString()).isEqualTo(json(expected));
    }

    @Test
    void aFailedAddLeavesNothing() {
        pods.trouble = Optional.of(new IOException("no kernel here"));

        JsonNode error = failed("CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/none", CONFIG);

        assertThat(error.path("code").asInt()).isEqualTo(100);
        assertThat(error.path("msg").asString()).isEqualTo("no kernel here");
        assertThat(pods.held).isEmpty();
    }

    @Test
    void deletingReleasesTheAddressAndMayBeRepeated() {
        ok("CNI_COMMAND=ADD CNI_CONTAINERID=c1 PROGRAM=weave-ipam", CONFIG);

        for (int time = 0; time < 2; time++) {
            CniResponse answer = answer(message("CNI_COMMAND=DEL CNI_CONTAINERID=c1 PROGRAM=weave-ipam", CONFIG));
            assertThat(answer).isEqualTo(CniResponse.EMPTY);
        }

        assertThat(pods.held).isEmpty();
    }

    /** Earlier releases assigned addresses for other plugins without the network's name. */
    @ParameterizedTest
    @ValueSource(strings = {CONFIG, "no JSON"})
    void deletingFindsAddressesUnderOldAndNewIdentifiers(String config) {
        pods.held.putAll(Map.of("c1", ADDRESS, "c1@weave", ADDRESS, "c10@weave", ADDRESS));

        CniResponse answer = answer(message("CNI_COMMAND=DEL CNI_CONTAINERID=c1 PROGRAM=weave-ipam", config));

        assertThat(answer).isEqualTo(CniResponse.EMPTY);
        assertThat(pods.held).containsOnlyKeys("c10@weave");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'runtimeConfig':{'ips':['10.32.0.77/12']} | ``          | 10.32.0.77/12",
                "'args':{'cni':{'ips':['10.32.0.77']}}     | ``          | 10.32.0.77/12",
                "'ipam':{'ips':['10.40.0.7/16']}           | IP=10.0.0.1 | 10.40.0.7/16",
                "'ipam':{}                                 | A=B;IP=10.32.0.7;C=D | 10.32.0.7/12",
            })
    void aRequestedAddressIsAssigned(String config, String arguments, String address) {
        JsonNode result = ok(
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/pod CNI_ARGS=" + arguments,
                "{'cniVersion':'1.0.0','name':'w'," + config + "}");

        assertThat(result.path("ips").path(0).path("address").asString()).isEqualTo(address);
        assertThat(pods.held.get("c1")).hasToString(address);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'10.32.0.9/12'             | unable to assign 10.32.0.9/12: address 10.32.0.9/12 is in use",
                "'10.32.0.7','10.32.0.8'    | cannot assign [10.32.0.7, 10.32.0.8]: a pod can have only one address",
                "'fd00::1/64'               | cannot assign [fd00::1/64]: invalid CIDR address: fd00::1/64, should be like 10.32.0.1/12",
            })
    void anUnavailableAddressIsRefused(String ips, String reason) {
        pods.held.put("other", Cidr.parse("10.32.0.9/12"));

        JsonNode error = failed(
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/pod",
                "{'cniVersion':'1.0.0','name':'w','runtimeConfig':{'ips':[" + ips + "]}}");

        assertThat(error.path("msg").asString()).isEqualTo(reason);
        assertThat(pods.held).containsOnlyKeys("other");
    }

    @Test
    void aPodGetsAddressesAndRoutesOfBothFamilies() {
        String config = "{'cniVersion':'0.4.0','name':'w','ipam':{'type':'host-local'}}";
        String given = "{'ips':[{'version':'4','address':'10.9.0.2/24','gateway':'10.9.0.1'},"
                + "{'version':'6','address':'fd00::2/64','gateway':'fd00::1'}],'dns':{}}";

        JsonNode result = ok(
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/pod IPAM_STATUS=0"
                        + " IPAM_RESULT=" + json(given),
                config);

        assertThat(result.path("ips").toString())
                .isEqualTo(json("[{'version':'4','interface':1,'address':'10.9.0.2/24','gateway':'10.9.0.1'},"
                        + "{'version':'6','interface':1,'address':'fd00::2/64','gateway':'fd00::1'}]"));
        InterfaceOptions options = pods.requests.get(0).options();
        assertThat(options.ipv6()).extracting(CniResult.Ip::text).containsExactly("fd00::2/64");
        assertThat(options.routes())
                .extracting(path -> CniResult.Ip.text(path.destination()))
                .containsExactly("0.0.0.0/0", "::/0");
    }

    @Test
    void thePodOfTheCallIsSavedWithItsInterface() {
        ok(
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/pod"
                        + " CNI_ARGS=IgnoreUnknown=1;K8S_POD_NAMESPACE=shop;K8S_POD_NAME=web-0;K8S_POD_UID=2c3d",
                CONFIG);

        assertThat(pods.requests.get(0).pod()).contains(new PodRef("shop", "web-0", "2c3d"));
    }

    @Test
    void aPodWithoutEnforcedPoliciesIsRemovedAgain() {
        pods.policyObstacle = Optional.of("network policies do not hold yet");

        JsonNode error = failed("CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/pod", CONFIG);

        assertThat(error.path("msg").asString()).isEqualTo("network policies do not hold yet");
        assertThat(pods.links).isEmpty();
        assertThat(pods.held).containsOnlyKeys(AttachmentService.EXPOSED);
    }

    @Test
    void eachInterfaceOfAPodHasItsOwnAddress() {
        String pod = " CNI_CONTAINERID=c1 CNI_NETNS=/proc/self/ns/net CNI_IFNAME=";
        JsonNode own = ok("CNI_COMMAND=ADD" + pod + "eth0", CONFIG);
        JsonNode other = ok("CNI_COMMAND=ADD" + pod + "net1", CONFIG);

        assertThat(other.path("ips")).isNotEqualTo(own.path("ips"));
        assertThat(pods.held).containsOnlyKeys("c1", "c1:net1", AttachmentService.EXPOSED);

        answer(message("CNI_COMMAND=DEL" + pod + "net1", CONFIG));

        assertThat(pods.held).containsOnlyKeys("c1", AttachmentService.EXPOSED);
        assertThat(pods.links.values()).extracting(Attachment::identifier).containsExactly(Optional.of("c1"));
    }

    /** An interface that may still exist keeps its address. */
    @Test
    void aTimeoutAsksForARetryAndKeepsTheAddress() {
        pods.held.put("c1", ADDRESS);
        pods.trouble = Optional.of(new TimeoutException("not done within 10 s"));

        for (String command : List.of("ADD", "DEL")) {
            JsonNode error = failed(
                    "CNI_COMMAND=" + command + " CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/proc/self/ns/net",
                    CONFIG);

            assertThat(error.path("code").asInt()).isEqualTo(11);
            assertThat(error.path("msg").asString()).isEqualTo("not done within 10 s");
            assertThat(pods.held).containsKey("c1");
        }
    }

    @Test
    void aCallDuringShutdownAsksForARetry() {
        pods.trouble = Optional.of(new RejectedExecutionException());

        JsonNode error =
                failed("CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/proc/self/ns/net", CONFIG);

        assertThat(error.path("code").asInt()).isEqualTo(11);
        assertThat(error.path("msg").asString()).contains("shutting down");
    }

    /** A runtime does not repeat a call that has succeeded. */
    @Test
    void deletingFailsWhileTheAddressCannotBeReleased() {
        pods.held.put("c1", ADDRESS);
        pods.refusal = "cannot write the journal: No space left on device";

        JsonNode error = failed("CNI_COMMAND=DEL CNI_CONTAINERID=c1 CNI_IFNAME=eth0", CONFIG);
        pods.refusal = "";
        CniResponse again = answer(message("CNI_COMMAND=DEL CNI_CONTAINERID=c1 CNI_IFNAME=eth0", CONFIG));

        assertThat(error.path("msg").asString())
                .isEqualTo("unable to release the addresses of container c1: cannot write the journal: "
                        + "No space left on device");
        assertThat(again).isEqualTo(CniResponse.EMPTY);
        assertThat(pods.held).isEmpty();
    }

    /** Further saved calls are for an address that the allocator refuses, and for a container that was added again. */
    @Test
    void deletesFromBeforeTheStartAreHandled() throws IOException {
        Files.createDirectories(missed.folder());
        for (String id : List.of("c1", "c2")) {
            String call = "CNI_COMMAND=DEL CNI_CONTAINERID=" + id + " CNI_IFNAME=eth0 PROGRAM=weave-net";
            Files.write(missed.folder().resolve(id + ":eth0:weave-net"), message(call, CONFIG));
            pods.held.put(id, ADDRESS);
        }
        ok("CNI_COMMAND=ADD CNI_CONTAINERID=c2 CNI_IFNAME=eth0 PROGRAM=weave-net CNI_NETNS=/run/netns/pod", CONFIG);
        pods.refusal = "no space";

        missed.replay(plugin());
        assertThat(pods.held).containsKeys("c1", "c2");
        pods.refusal = "";
        missed.replay(plugin());

        assertThat(pods.held).containsOnlyKeys("c2", AttachmentService.EXPOSED);
        assertThat(missed.folder()).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " CNI_NETNS=", " CNI_NETNS=/run/netns/none"})
    void withoutANamespaceInterfacesAreFoundByTheirContainer(String namespace) {
        String pod = " CNI_CONTAINERID=c1 CNI_IFNAME=eth0";
        ok("CNI_COMMAND=ADD CNI_NETNS=/proc/self/ns/net" + pod, CONFIG);
        pods.attach("vethwepl2", "c2", "weave");

        assertThat(answer(message("CNI_COMMAND=DEL" + pod + namespace, CONFIG))).isEqualTo(CniResponse.EMPTY);

        assertThat(pods.links).containsOnlyKeys("vethwepl2");
        assertThat(pods.held).containsOnlyKeys(AttachmentService.EXPOSED);
    }

    @Test
    void deletingContinuesWithoutAReadableConfiguration() {
        pods.held.put("c1", ADDRESS);

        assertThat(answer(message("CNI_COMMAND=DEL CNI_CONTAINERID=c1", "{torn")))
                .isEqualTo(CniResponse.EMPTY);

        assertThat(pods.held).isEmpty();
    }

    @Test
    void aDelegatedIpamPluginIsRunOnTheHost() {
        String config = "{'cniVersion':'1.0.0','name':'weave','ipam':{'type':'host-local','subnet':'10.9.0.0/16'}}";
        String add = "CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/none";

        CniResponse first = answer(message(add, config));
        CniResponse broken = answer(message(add + " IPAM_STATUS=0 IPAM_RESULT={}", config));
        CniResponse refused = answer(message(add + " IPAM_STATUS=1 IPAM_RESULT=no", config));

        assertThat(first).isEqualTo(new CniResponse("exec host-local", json(config)));
        assertThat(broken)
                .isEqualTo(new CniResponse(
                        "undo host-local",
                        json(config + "\0{'cniVersion':'1.0.0','code':100,"
                                + "'msg':'Received no usable result from IPAM plugin',"
                                + "'details':'a pod needs an IPv4 address'}\n"),
                        "Received no usable result from IPAM plugin"));
        assertThat(refused.directive()).isEqualTo("undo host-local");
        assertThat(refused.text()).contains("IPAM plugin failed to allocate IP address");
        assertThat(pods.held).isEmpty();
    }

    @Test
    void theDelegatedIpamPluginReceivesStatusAndGc() {
        String config = "{'cniVersion':'1.1.0','name':'weave','cni.dev/valid-attachments':[],"
                + "'ipam':{'type':'host-local'}}";
        for (String command : List.of("STATUS", "GC")) {
            String call = "CNI_COMMAND=" + command;

            assertThat(answer(message(call, config)).directive()).isEqualTo("exec host-local");
            assertThat(answer(message(call + " IPAM_STATUS=0 IPAM_RESULT=", config)))
                    .isEqualTo(CniResponse.EMPTY);
            assertThat(failed(call + " IPAM_STATUS=1 IPAM_RESULT={'code':50}", config)
                            .path("details")
                            .asString())
                    .isEqualTo("exit 1: {'code':50}");
        }
    }

    @Test
    void aGcRemovesOnlyAttachmentsThatNoLongerExist() {
        String other = SANDBOX.replace('0', '1');
        pods.attach("vethwepl1", "gone", "weave");
        pods.attach("vethwepl2", "here", "weave");
        pods.attach("vethwepl3", other, "other");
        pods.attach("vethwepl4", "here:net1", "weave");
        pods.attach("vethwepl5", "here:net2", "weave");
        for (String id : List.of(
                "here", SANDBOX, SANDBOX + ":net1", other, "netns:pod", "10.32.0.9", "weave:expose", "here:net2")) {
            pods.held.put(id, ADDRESS);
        }

        assertThat(answer(message("CNI_COMMAND=GC", GC))).isEqualTo(CniResponse.EMPTY);

        assertThat(pods.links).containsOnlyKeys("vethwepl2", "vethwepl3", "vethwepl5");
        assertThat(pods.held).containsOnlyKeys("here", other, "netns:pod", "10.32.0.9", "weave:expose", "here:net2");
    }

    /** A runtime's library writes null for an empty list. */
    @Test
    void aGcKeepsAddressesOfOtherNetworks() {
        String gc = "{'cniVersion':'1.1.0','name':'%s','cni.dev/valid-attachments':null}";
        for (String id : List.of(SANDBOX, SANDBOX + "@bridged", SANDBOX + ":net1@other", "c1@bridged")) {
            pods.held.put(id, ADDRESS);
        }

        assertThat(answer(message("CNI_COMMAND=GC", gc.formatted("weave")))).isEqualTo(CniResponse.EMPTY);
        assertThat(pods.held).containsOnlyKeys(SANDBOX + "@bridged", SANDBOX + ":net1@other", "c1@bridged");

        assertThat(answer(message("CNI_COMMAND=GC PROGRAM=weave-ipam", gc.formatted("bridged"))))
                .isEqualTo(CniResponse.EMPTY);
        assertThat(pods.held).containsOnlyKeys(SANDBOX + ":net1@other", "c1@bridged");
    }

    @Test
    void aGcContinuesAfterFailures() {
        pods.attach("vethwepl1", "gone", "weave");
        for (String id : List.of(SANDBOX, SANDBOX.replace('0', '1'))) {
            pods.held.put(id, ADDRESS);
        }
        pods.refusal = "no space";

        JsonNode error = failed("CNI_COMMAND=GC", GC);

        assertThat(error.path("msg").asString()).endsWith("no space");
        assertThat(pods.links).isEmpty();
        assertThat(pods.refused).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 | {'cniVersion':'9.0.0','name':'weave'} | 1 | incompatible CNI versions",
                "CNI_COMMAND=ADD CNI_CONTAINERID=../c | {'cniVersion':'1.0.0','name':'weave'} | 4 | CNI_CONTAINERID is not a valid container id",
                "CNI_COMMAND=ADD CNI_CONTAINERID=c CNI_IFNAME=a/b | {'cniVersion':'1.0.0','name':'weave'} | 4 | CNI_IFNAME is not a valid interface name",
                "CNI_COMMAND=ADD CNI_CONTAINERID=c CNI_IFNAME=eth0 | {'cniVersion':'1.0.0','name':'weave'} | 4 | CNI_NETNS is missing",
                "CNI_COMMAND=JUMP CNI_CONTAINERID=c1 | {'cniVersion':'1.0.0','name':'weave'} | 4 | unknown CNI_COMMAND: JUMP",
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 | {'cniVersion':'1.0.0','name':'weave'}} | 6 | is not valid JSON",
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 | [] | 6 | is not a JSON object",
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 | {'cniVersion':'1.0.0'} | 7 | name is missing",
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 | {'cniVersion':'1.0.0','name':'w','mtu':5} | 7 | mtu must be",
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 | {'cniVersion':'1.0.0','name':'w','isGateway':true} | 2 | Gateway functionality not supported: isGateway is true",
                "CNI_COMMAND=STATUS | {'cniVersion':'1.1.0','name':'w','bridge':'br0'} | 7 | bridge \"br0\" not present",
                "CNI_COMMAND=GC | {'cniVersion':'1.1.0','name':'w'} | 7 | GC requires cni.dev/valid-attachments",
                "CNI_COMMAND=GC | {'cniVersion':'1.1.0','name':'w','cni.dev/valid-attachments':[{'containerID':'c'}]} | 7 | an attachment has no ifname",
                "CNI_COMMAND=CHECK CNI_CONTAINERID=c1 PROGRAM=weave-ipam | {'cniVersion':'1.0.0','name':'w'} | 7 | CHECK requires the prevResult",
                "CNI_COMMAND=CHECK CNI_CONTAINERID=c1 | {'cniVersion':'0.3.1','name':'w'} | 1 | config version 0.3.1 does not allow CHECK",
                "CNI_COMMAND=GC | {'cniVersion':'1.0.0','name':'w'} | 1 | config version 1.0.0 does not allow GC",
                "CNI_COMMAND=STATUS | {'cniVersion':'1.0.0','name':'w'} | 1 | config version 1.0.0 does not allow STATUS",
                "CNI_COMMAND=ADD CNI_CONTAINERID=c CNI_IFNAME=eth0 CNI_NETNS=/n | {'cniVersion':'1.0.0','name':'w','bridge':'br0','ipam':{'type':'host-local'}} | 7 | bridge \"br0\" not present",
            })
    void errorsHaveTheCodesOfTheSpecification(String call, String config, int code, String text) {
        JsonNode error = failed(call, config);

        assertThat(error.path("code").asInt()).isEqualTo(code);
        assertThat(error.path("msg").asString() + error.path("details").asString())
                .contains(text);
    }

    @Test
    void withoutAllocationTheCallerIsToldToRetry() {
        pods.allocates = false;

        assertThat(failed("CNI_COMMAND=ADD CNI_CONTAINERID=c1 PROGRAM=weave-ipam", CONFIG)
                        .path("code")
                        .asInt())
                .isEqualTo(11);
        assertThat(failed("CNI_COMMAND=STATUS", CONFIG).path("code").asInt()).isEqualTo(50);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                // configuration | hairpin, MTU | routes in the pod | address and gateway | rest of the result
                "'ipam':{} | true 0 | 0.0.0.0/0 via 10.32.0.2 | 10.32.0.1/12 10.32.0.2 | 'dns':{}",
                "'mtu':1300,'hairpinMode':false | false 1300 | 0.0.0.0/0 via 10.32.0.2 | 10.32.0.1/12 10.32.0.2 | 'dns':{}",
                "'ipam':{'subnet':'10.40.0.0/16'} | true 0 | 0.0.0.0/0 via 10.32.0.2 | 10.40.0.1/16 10.32.0.2 | 'dns':{}",
                "'ipam':{'gateway':'10.32.0.9'} | true 0 | 0.0.0.0/0 via 10.32.0.9 | 10.32.0.1/12 10.32.0.9 | 'dns':{}",
                "'ipam':{'gateway':'10.9.0.9'} | true 0 | 0.0.0.0/0 via 10.9.0.9 | 10.32.0.1/12 10.9.0.9 | 'dns':{}",
                "'ipam':{'routes':[]} | true 0 | `` | 10.32.0.1/12 10.32.0.2 | 'dns':{}",
                "'ipam':{'routes':[{'dst':'10.9.0.0/16'},{'dst':'10.8.0.0/16','gw':'10.32.0.7'}]} | true 0"
                        + " | 10.9.0.0/16 via 10.32.0.2, 10.8.0.0/16 via 10.32.0.7 | 10.32.0.1/12 10.32.0.2"
                        + " | 'routes':[{'dst':'10.9.0.0/16'},{'dst':'10.8.0.0/16','gw':'10.32.0.7'}],'dns':{}",
                "'dns':{'nameservers':['10.0.0.10']} | true 0 | 0.0.0.0/0 via 10.32.0.2 | 10.32.0.1/12 10.32.0.2"
                        + " | 'dns':{'nameservers':['10.0.0.10']}",
            })
    void theConfigurationIsAppliedToThePodAndTheResult(
            String config, String settings, String routes, String address, String rest) {
        JsonNode result = ok(
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/pod",
                "{'cniVersion':'1.0.0','name':'w'," + config + "}");

        InterfaceRequest made = pods.requests.get(0);
        InterfaceOptions options = made.options();
        String[] ip = address.split(" ", -1);
        assertThat(options.hairpin() + " " + options.mtu().orElse(0)).isEqualTo(settings);
        assertThat(options.routes()).hasToString("[" + routes + "]");
        assertThat(made.addresses().get(0)).hasToString(ip[0]);
        assertThat(result.toString())
                .isEqualTo(json("{'cniVersion':'1.0.0','interfaces':[{'name':'vethwepl-c1'},"
                        + "{'name':'eth0','mac':'00:00:00:00:00:02','sandbox':'/run/netns/pod'}],"
                        + "'ips':[{'interface':1,'address':'" + ip[0] + "','gateway':'" + ip[1] + "'}]," + rest + "}"));
    }

    /** Every answer must be readable for a runtime. */
    @Test
    @Tag("slow")
    void mutatedCallsGetAnAnswer() throws JacksonException {
        SplittableRandom random = new SplittableRandom(5);
        String valid = new String(
                message(
                        "CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/none CNI_ARGS=A=B",
                        "{'cniVersion':'1.1.0','name':'weave','mtu':1400,'hairpinMode':true,'ipam':{'subnet':'10.32.0.0/16',"
                                + "'gateway':'10.32.0.1','routes':[{'dst':'0.0.0.0/0','gw':'10.32.0.1'}]},"
                                + "'prevResult':{'ips':[{'address':'10.32.0.2/12'}]},'dns':{'nameservers':['10.0.0.10']}}"),
                StandardCharsets.ISO_8859_1);
        Map<Integer, Integer> codes = new TreeMap<>();
        for (int i = 0; i < MUTATIONS; i++) {
            pods.requests.clear();
            CniResponse answer = answer(mutate(random, valid).getBytes(StandardCharsets.ISO_8859_1));

            if (answer.directive().equals("1")) {
                JsonNode error = JSON.readTree(answer.text());
                codes.merge(error.path("code").asInt(), 1, Integer::sum);
                assertThat(error.path("msg").asString()).isNotEmpty().doesNotContain("internal error");
            } else {
                assertThat(answer.directive()).matches("0|exec .*");
                codes.merge(0, 1, Integer::sum);
            }
        }
        // The codes of the specification, and 100 for other failures.
        assertThat(codes.keySet()).isSubsetOf(0, 1, 2, 3, 4, 5, 6, 7, 8, 11, 50, 51, 100);
        assertThat(codes).containsKeys(0, 1, 4, 7);
        assertThat(codes.get(6)).as("calls with invalid JSON").isLessThan(MUTATIONS / 2);
    }

    /** Changes characters mostly to others that are common in calls. */
    private static String mutate(SplittableRandom random, String text) {
        StringBuilder mutated = new StringBuilder(text);
        for (int changes = random.nextInt(3); changes >= 0; changes--) {
            int at = random.nextInt(mutated.length());
            switch (random.nextInt(20)) {
                case 0 -> mutated.setCharAt(at, (char) random.nextInt(256));
                case 1 -> mutated.setCharAt(at, "\"\\{}[]:,\n\0".charAt(random.nextInt(10)));
                case 2 -> mutated.deleteCharAt(at);
                default -> {
                    char old = mutated.charAt(at);
                    if (Character.isLetterOrDigit(old)) {
                        int from = Character.isDigit(old) ? '0' : 'a';
                        mutated.setCharAt(at, (char) (from + random.nextInt(10)));
                    }
                }
            }
        }
        return mutated.toString();
    }

    /** A runtime kills an ADD that takes too long, and its DEL may be handled first. */
    @Test
    void anAddWhoseCallerDisconnectedIsRolledBack() {
        byte[] add = message("CNI_COMMAND=ADD CNI_CONTAINERID=c1 PROGRAM=weave-ipam", CONFIG);

        CompletionStage<Void> done = plugin().handle(System.nanoTime(), add, answer -> {
            assertThat(pods.held).containsOnlyKeys("c1@weave");
            throw new IOException("Broken pipe");
        });

        assertThat(done.toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("Broken pipe");

        assertThat(pods.held).isEmpty();
        assertThat(waits).as("its duration is recorded, too").hasSize(1);
    }

    @Test
    void theDurationOfAFailedAddIsRecorded() {
        String pod = " CNI_CONTAINERID=c1 PROGRAM=weave-ipam";

        ok("CNI_COMMAND=ADD" + pod, CONFIG);
        pods.allocates = false;
        failed("CNI_COMMAND=ADD" + pod, CONFIG);
        assertThat(waits).hasSize(2);

        pods.allocates = true;
        answer(message("CNI_COMMAND=DEL" + pod, CONFIG));
        assertThat(waits).hasSize(2);
    }

    @Test
    void aSecondaryInterfaceGetsTheMulticastRouteAndNoGateway() {
        pods.role = NetworkRole.SECONDARY;

        JsonNode result = ok("CNI_COMMAND=ADD" + NET1, CONFIG);

        assertThat(pods.requests.get(0).options().routes()).containsExactly(PodRoute.MULTICAST);
        assertThat(result.path("ips").toString()).isEqualTo(json("[{'interface':1,'address':'10.32.0.1/12'}]"));
        assertThat(pods.onBridge).isEmpty();
    }

    @Test
    void aSecondaryInterfaceTakesNoDefaultRouteFromAnotherIpamPlugin() {
        pods.role = NetworkRole.SECONDARY;
        String leased = json("{'ips':[{'address':'10.9.0.2/24','gateway':'10.9.0.1'},{'address':'fd00::2/64'}],"
                + "'routes':[{'dst':'0.0.0.0/0'},{'dst':'10.8.0.0/16'}]}");

        JsonNode result = ok(
                "CNI_COMMAND=ADD IPAM_RESULT=" + leased + NET1,
                "{'cniVersion':'1.0.0','name':'w','ipam':{'type':'host-local'}}");

        assertThat(pods.requests.get(0).options().routes())
                .extracting(PodRoute::toString)
                .containsExactly("10.8.0.0/16 via 10.9.0.1", "224.0.0.0/4", "ff00::/9");
        assertThat(result.path("routes").toString()).isEqualTo(json("[{'dst':'10.8.0.0/16'}]"));
    }

    @Test
    void theMulticastRouteCanBeOmitted() {
        pods.role = NetworkRole.SECONDARY;

        ok("CNI_COMMAND=ADD" + NET1, "{'cniVersion':'1.0.0','name':'w','multicastRoute':false}");

        assertThat(pods.requests.get(0).options().routes()).isEmpty();
    }

    @Test
    void anInterfaceWithoutAnAddressNeedsNoAllocator() {
        pods.allocates = false;

        JsonNode result = ok("CNI_COMMAND=ADD" + NET1, WITHOUT_ADDRESS);

        assertThat(result.path("ips")).isEmpty();
        assertThat(pods.requests.get(0).options().routes()).isEmpty();
        assertThat(answer(message("CNI_COMMAND=STATUS", WITHOUT_ADDRESS))).isEqualTo(CniResponse.EMPTY);
        assertThat(answer(message("CNI_COMMAND=DEL" + NET1, WITHOUT_ADDRESS))).isEqualTo(CniResponse.EMPTY);
        assertThat(pods.links).isEmpty();
    }

    @Test
    void aNetworkWithoutAddressesRefusesARequestedOne() {
        JsonNode error = failed("CNI_COMMAND=ADD CNI_ARGS=IP=10.32.0.7/12,10.32.0.8/12" + NET1, WITHOUT_ADDRESS);

        assertThat(error.path("msg").asString())
                .startsWith("cannot assign [10.32.0.7/12, 10.32.0.8/12]: the ipam.type");
        assertThat(pods.links).isEmpty();
    }

    private CniPlugin plugin() {
        return new CniPlugin(
                pods.attachments(),
                new RuntimeIdentifiers(folder + "/weave", List.of()),
                waits::add,
                missed,
                Runnable::run);
    }

    private CniResponse answer(byte[] message) {
        AtomicReference<CniResponse> heard = new AtomicReference<>();
        plugin().handle(System.nanoTime(), message, heard::set)
                .toCompletableFuture()
                .join();
        return Objects.requireNonNull(heard.get());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'runtimeConfig':{'mac':'c2:b0:57:49:47:f1'},'args':{'cni':{'mac':'02:00:00:00:00:01'}} | MAC=02:00:00:00:00:02",
                "'args':{'cni':{'mac':'C2-B0-57-49-47-F1'}} | MAC=02:00:00:00:00:02",
                "'runtimeConfig':{'mac':''} | A=B;MAC=c2b0.5749.47f1",
                "'runtimeConfig':{'mac':null} | MAC=c2:b0:57:49:47:f1"
            })
    void aRequestedMacIsPassedOn(String config, String arguments) {
        ok(
                "CNI_COMMAND=ADD CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/pod CNI_ARGS=" + arguments,
                "{'cniVersion':'1.0.0','name':'w'," + config + "}");

        assertThat(pods.requests.get(0).options().mac()).contains(MacAddress.parse("c2:b0:57:49:47:f1"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'none'",
                "'c2:b0:57:49:47'",
                "'c2:b0:57:49:47:f1:00:01'",
                "'c2:b0-57:49:47:f1'",
                "'01:00:5e:00:00:01'",
                "'ff:ff:ff:ff:ff:ff'",
                "'00:00:00:00:00:00'",
                "7",
                "['c2:b0:57:49:47:f1']"
            })
    void aWrongMacFailsTheAddButNotTheDel(String mac) {
        String call = " CNI_CONTAINERID=c1 CNI_IFNAME=eth0 CNI_NETNS=/run/netns/pod";
        String config = "{'cniVersion':'1.0.0','name':'w','runtimeConfig':{'mac':" + mac + "}}";

        JsonNode ofConfig = failed("CNI_COMMAND=ADD" + call, config);
        JsonNode ofArgument = failed("CNI_COMMAND=ADD CNI_ARGS=MAC=" + mac.replace("'", "") + call, CONFIG);

        assertThat(ofConfig.path("code").asInt()).isEqualTo(7);
        assertThat(ofConfig.path("msg").asString()).startsWith("invalid mac in the configuration: ");
        assertThat(ofArgument.path("code").asInt()).isEqualTo(4);
        assertThat(pods.held).isEmpty();
        assertThat(answer(message("CNI_COMMAND=DEL" + call, config))).isEqualTo(CniResponse.EMPTY);
    }

    private JsonNode ok(String variables, String config) {
        return answer("0", variables, config);
    }

    private JsonNode failed(String variables, String config) {
        return answer("1", variables, config);
    }

    private JsonNode answer(String order, String variables, String config) {
        CniResponse answer = answer(message(variables, config));
        assertThat(answer.directive()).as(answer.text()).isEqualTo(order);
        try {
            return JSON.readTree(answer.text());
        } catch (JacksonException e) {
            throw new AssertionError(answer.text(), e);
        }
    }

    private static byte[] message(String variables, String config) {
        String text = CniRequest.HEADER + variables.replace(' ', '\0') + "\0\0" + json(config);
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
