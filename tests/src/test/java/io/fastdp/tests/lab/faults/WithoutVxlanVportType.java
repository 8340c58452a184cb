package io.fastdp.tests.lab.faults;

import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Blocks the module {@code vport_vxlan} while a class runs, so that the kernel refuses that vport type as Linux 7.3 does. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(WithoutVxlanVportType.Blocker.class)
@OnKernel(LabKernel.FULL_GUEST)
@AlsoOnKernel(LabKernel.NEWEST)
public @interface WithoutVxlanVportType {

    /** Blocks and restores the module. */
    final class Blocker implements BeforeAllCallback, AfterAllCallback {
        private Optional<UnloadedKernelModule> blocked = Optional.empty();

        @Override
        public void beforeAll(ExtensionContext context) {
            blocked = Optional.of(UnloadedKernelModule.block("vport_vxlan"));
        }

        @Override
        public void afterAll(ExtensionContext context) {
            SharedPair.Network.close();
            blocked.ifPresent(UnloadedKernelModule::close);
        }
    }
}
