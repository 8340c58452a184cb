package io.fastdp.agent.cli.invitation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.controller.config.Secret;
import io.fastdp.controller.overlay.MeshConfigFactory;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.connection.NettyTransport;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.testing.HandshakeOverlay;
import io.fastdp.mesh.wire.Password;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Probes real meshes on loopback. */
class MemberSurveyTest {
    private static final Secret OLD = Secret.of("old");
    private static final Secret NEW = Secret.of("new");

    private final List<Mesh> meshes = new ArrayList<>();
    private final List<MeshEvent> events = new CopyOnWriteArrayList<>();
    private final Map<String, String> features = new HashMap<>();
    private String range = LaunchFlag.IPALLOC_RANGE.defaultValue();

    @AfterEach
    void closeMeshes() {
        meshes.forEach(Mesh::close);
    }

    @Test
    void memberAnswersOnceAndGainsNoPeer() throws IOException {
        String address = member(OLD);

        MemberSurvey survey = survey(List.of(OLD), address, address.replace("127.0.0.1", "localhost"));

        assertThat(survey)
                .isEqualTo(new MemberSurvey(Map.of(PeerName.of(1), address), List.of(OLD), NetworkFlags.NONE));
        assertThat(events).noneMatch(MeshEvent.ConnectionAdded.class::isInstance);
    }

    @Test
    void passwordsFollowTheStageOfTheChange() throws IOException {
        String before = member(OLD);
        String during = member(OLD, NEW);
        String after = member(NEW);
        List<Secret> both = List.of(OLD, NEW);

        assertThat(survey(both, before).passwords()).containsExactly(OLD);
        assertThat(survey(both, before, during).passwords()).containsExactly(OLD, NEW);
        assertThat(survey(both, during, after).passwords()).containsExactly(NEW);
    }

    @Test
    void lostHostCannotVouchForTheOldPassword() throws IOException {
        String lost = member(OLD);
        String current = member(NEW);

        assertThat(survey(List.of(OLD, NEW), lost, current))
                .isEqualTo(new MemberSurvey(Map.of(PeerName.of(2), current), List.of(NEW), NetworkFlags.NONE));
        assertThatIOException()
                .isThrownBy(() -> survey(List.of(OLD), lost, current))
                .withMessageContaining(current + " refuses");
    }

    @Test
    void memberWithTwoOtherPasswordsRefuses() throws IOException {
        String address = member(NEW, Secret.of("newer"));

        assertThatIOException().isThrownBy(() -> survey(List.of(OLD), address)).withMessageContaining("outdated");
    }

    @Test
    void settingsComeFromTheMemberAndNotFromTheInvitation() throws IOException {
        range = "10.9.0.0/16";
        features.put(MeshConfigFactory.FLAGS_FEATURE, "ipalloc-range=10.9.0.0/16 mtu=1300");

        NetworkFlags flags = survey(List.of(OLD), member(OLD)).flags();

        assertThat(flags.arguments()).containsExactlyInAnyOrder("--ipalloc-range=10.9.0.0/16", "--mtu=1300");
    }

    @Test
    void changedRangeOfAnEarlierReleaseOutdatesTheInvitation() throws IOException {
        range = "10.9.0.0/16";
        String address = member(OLD);

        assertThatIOException().isThrownBy(() -> survey(List.of(OLD), address)).withMessageContaining("another range");
    }

    @Test
    void ownAddressIsNotDialled() throws IOException {
        Invitation invitation = new Invitation(List.of(member(OLD)), List.of(OLD), NetworkFlags.NONE);

        assertThatIOException()
                .isThrownBy(() -> MemberSurvey.run(invitation, List.of(InetAddress.getLoopbackAddress())))
                .withMessageContaining("own address");
    }

    private static MemberSurvey survey(List<Secret> passwords, String... addresses) throws IOException {
        return MemberSurvey.run(new Invitation(List.of(addresses), passwords, NetworkFlags.NONE), List.of());
    }

    private String member(Secret... secrets) throws IOException {
        List<Password> passwords =
                Stream.of(secrets).map(each -> Password.of(each.reveal())).toList();
        features.put(MeshConfigFactory.RANGE_FEATURE, range);
        MeshConfig config = MeshConfig.of(new MeshConfig.Identity(
                        PeerName.of(meshes.size() + 1L), "member", PeerUid.of(1), Optional.empty()))
                .withEndpoint(Optional.of(InetAddress.getLoopbackAddress()), 0)
                .withSecurity(new MeshConfig.Security(Optional.of(passwords.get(0)), List.of()))
                .withExtraFeatures(Map.copyOf(features));
        Mesh mesh = Mesh.create(config, NettyTransport.open(), new HandshakeOverlay(Optional.empty()), events::add);
        meshes.add(mesh);
        mesh.setPasswords(passwords).toCompletableFuture().join();
        mesh.start();
        return "127.0.0.1:" + mesh.port();
    }
}
