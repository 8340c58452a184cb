package io.fastdp.tests.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Marks a class that measures the memory of processes. In user-mode Linux, {@code scripts/lib/lab-quick.c} then does
 * not prefault their memory.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(MeasuresMemory.Switch.class)
public @interface MeasuresMemory {

    /** Classes run one after another. */
    final class Switch implements BeforeAllCallback, AfterAllCallback {

        private static boolean on;

        static boolean on() {
            return on;
        }

        @Override
        public void beforeAll(ExtensionContext context) {
            on = true;
        }

        @Override
        public void afterAll(ExtensionContext context) {
            on = false;
        }
    }
}
