package io.fastdp.tests.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.PacketField;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules within and across modules that Maven cannot check; which module may use which is in the POMs. */
@Tag("slow")
class ArchitectureTest {

    private static final JavaClasses PROGRAM = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/"))
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.fastdp");

    @Test
    void theRulesSeeTheProgram() {
        // Rules about nothing pass: this one makes sure that there is something.
        assertThat(PROGRAM).hasSizeGreaterThan(50);
        assertThat(PROGRAM.containPackage("io.fastdp.tests")).isFalse();
    }

    @Test
    void onlyNetlinkAndOneClassForLibsodiumTouchTheForeignFunctionInterface() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.fastdp.netlink..")
                .and()
                .doNotHaveFullyQualifiedName("io.fastdp.sleeve.crypto.LibSodium")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("jnr..", "com.kenai.jffi..")
                .check(PROGRAM);
    }

    /** A saved ruleset would name the interfaces, and fail to load at boot. The firewall's rule compares the index with 0. */
    @ParameterizedTest
    @ValueSource(strings = {"INCOMING_INDEX", "OUTGOING_INDEX"})
    void nftablesRulesUseNoPlainInterfaceIndex(String field) {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.fastdp.netlink..")
                .and()
                .doNotHaveFullyQualifiedName("io.fastdp.firewall.nftables.NftablesEncoder")
                .should()
                .accessField(PacketField.class, field)
                .because("PacketField.INCOMING_LINK and OUTGOING_LINK replace it (ADR 83)")
                .check(PROGRAM);
    }

    /** What its packages share is public for want of another word. */
    @Test
    void nobodyElseUsesTheInsideOfNetlink() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.fastdp.netlink..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io[.]fastdp[.]netlink[.](LibC|UseCount|MessageVector)")
                .check(PROGRAM);
    }

    /** Ring, space and election are pure values: of all that is ours they see addresses and the names of peers. */
    @ParameterizedTest
    @ValueSource(strings = {"io.fastdp.ipam.ring..", "io.fastdp.ipam.space..", "io.fastdp.ipam.election.."})
    void coreOfTheAllocatorSeesOnlyAddressesAndNames(String core) {
        noClasses()
                .that()
                .resideInAPackage(core)
                .should()
                .dependOnClassesThat(resideInAPackage("io.fastdp..")
                        .and(not(resideInAPackage(core)))
                        .and(not(resideInAPackage("io.fastdp.ipam.address..")))
                        .and(not(resideInAPackage("io.fastdp.mesh.peer.."))))
                .check(PROGRAM);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.fastdp.ipam",
                "io.fastdp.ipam.ring..",
                "io.fastdp.ipam.space..",
                "io.fastdp.ipam.election..",
                "io.fastdp.ipam.gossip..",
                "io.fastdp.sleeve.wire..",
                "io.fastdp.sleeve.crypto..",
                "io.fastdp.sleeve.frame..",
                "io.fastdp.sleeve.path.."
            })
    void passiveLibrariesUseOnlyNamesAndCodecsOfTheMesh(String library) {
        noClasses()
                .that()
                .resideInAPackage(library)
                .should()
                .dependOnClassesThat(resideInAPackage("io.fastdp.mesh..")
                        .and(not(resideInAPackage("io.fastdp.mesh.peer..")))
                        .and(not(resideInAPackage("io.fastdp.mesh.wire.."))))
                .check(PROGRAM);
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "dns", "ebpf", "fixed", "flows", "guard", "guests", "multicast", "nat", "policy"})
    void onlyTheListOfFeaturesNamesAFeature(String feature) {
        assertThat(PROGRAM.containPackage("io.fastdp." + feature)).isTrue();
        noClasses()
                .that()
                .resideInAnyPackage("io.fastdp.agent..", "io.fastdp.diagnostics..")
                .and()
                .haveNameNotMatching(".*[.]Features")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.fastdp." + feature + "..")
                .check(PROGRAM);
    }

    /** The caller passes the kernel in, so that a test can pass a fake. */
    @Test
    void diagnosticsNeverChoosesTheKernel() {
        noClasses()
                .that()
                .resideInAPackage("io.fastdp.diagnostics..")
                .should()
                .callMethod(NetlinkKernel.class, "host")
                .check(PROGRAM);
    }

    @Test
    void baseChainsTakeTheirPrioritiesFromTheRegistry() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.fastdp.netlink..")
                .and()
                .haveNameNotMatching(".*[.](HookPriority|SamplingTable)")
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "a base chain is made",
                        call -> call.getTarget()
                                .getFullName()
                                .matches(".*[.](NftChain[.](at|accepting)|TableChanges[.]add(In|E)gressChain)[(].*")))
                .check(PROGRAM);
    }

    /** The two encoders pass on the negation of a rule that has been built already. */
    @Test
    void rulesAreBuiltWithoutBooleans() {
        noClasses()
                .that()
                .haveNameNotMatching(".*[.](NftRule[$]Builder|RuleEncoder|NftablesEncoder)")
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "a rule's builder is passed a boolean",
                        call -> call.getTarget().getFullName().matches(".*[.]NftRule[$]Builder[.].*[(].*boolean.*")))
                .check(PROGRAM);
    }

    @Test
    void nothingCompletesTheWiringAfterwards() {
        fields().that()
                .areDeclaredInClassesThat()
                .haveNameMatching(
                        "io[.]fastdp[.](agent[.](components[.].*|[A-Za-z]+Stage|AgentContext|AgentFacade)|.*[.]AttachmentService)")
                .should()
                .beFinal()
                .check(PROGRAM);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.fastdp.(**)").should().beFreeOfCycles().check(PROGRAM);
    }

    @Test
    void noProductionCodeUsesTheTestingPackages() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..testing..", "io.fastdp.agent.cds..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.fastdp..testing..")
                .check(PROGRAM);
    }

    /** Pure packages get the time and chance handed in, and neither block nor start anything. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.fastdp.mesh.topology..",
                "io.fastdp.controller.forwarding..",
                "io.fastdp.ipam",
                "io.fastdp.ipam.ring..",
                "io.fastdp.ipam.space..",
                "io.fastdp.ipam.election..",
                "io.fastdp.ipam.gossip..",
                "io.fastdp.sleeve.wire..",
                "io.fastdp.sleeve.crypto..",
                "io.fastdp.sleeve.frame..",
                "io.fastdp.sleeve.path..",
                "io.fastdp.kubernetes.peers..",
                "io.fastdp.policy",
                "io.fastdp.direct.path..",
                "io.fastdp.nat.tunnel..",
                "io.fastdp.guard.owner..",
                "io.fastdp.multicast.group..",
                "io.fastdp.multicast.membership..",
                "io.fastdp.multicast.plan..",
                "io.fastdp.policy.model..",
                "io.fastdp.policy.table.."
            })
    void pureCodeHasNoClockAndNoThread(String pure) {
        noClasses()
                .that()
                .resideInAPackage(pure)
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(Instant.class, "now")
                .orShould()
                .callMethod(LocalDateTime.class, "now")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(
                        Clock.class,
                        Thread.class,
                        Executor.class,
                        ThreadFactory.class,
                        ThreadLocalRandom.class,
                        SecureRandom.class)
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io..", "java.nio.file..", "java.nio.channels..", "io.netty..")
                .allowEmptyShould(true)
                .check(PROGRAM);
    }

    @Test
    void onlyTheCommandLineReadsSystemProperties() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.fastdp.agent.cli..", "io.fastdp.agent.cds..", "..testing..")
                .should()
                .callMethod(System.class, "getProperty", String.class)
                .orShould()
                .callMethod(System.class, "getProperty", String.class, String.class)
                .orShould()
                .callMethod(System.class, "getenv", String.class)
                .check(PROGRAM);
    }

    @Test
    void everyPackageIsNullMarked() {
        classes()
                .that()
                .haveSimpleName("package-info")
                .should()
                .beAnnotatedWith("org.jspecify.annotations.NullMarked")
                .check(PROGRAM);
    }
}
