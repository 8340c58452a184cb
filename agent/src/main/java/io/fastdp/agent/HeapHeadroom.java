package io.fastdp.agent;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets how much of the heap a full collection leaves free. The start script leaves little, which saves memory but makes
 * a growing heap need two full collections a second. The JVM's management classes are loaded only at the first change,
 * which a small agent never makes. Confined to one thread.
 */
final class HeapHeadroom {
    private static final Logger LOG = LoggerFactory.getLogger(HeapHeadroom.class);
    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";

    /** The JVM's own default. */
    private static final int WIDE_PERCENT = 40;

    /** The options from before the headroom was widened; empty while it is not. */
    private Map<String, Integer> usual = Map.of();

    /** Widens the headroom, or restores it. Does nothing on a Java that cannot change these options. */
    void setWide(boolean wide) {
        try {
            if (wide && usual.isEmpty()) {
                int min = get(MIN_FREE);
                int max = get(MAX_FREE);
                usual = Map.of(MIN_FREE, min, MAX_FREE, max);
                // The JVM refuses a minimum above the maximum.
                set(MAX_FREE, Math.max(max, WIDE_PERCENT));
                set(MIN_FREE, Math.max(min, WIDE_PERCENT));
            } else if (!wide && !usual.isEmpty()) {
                set(MIN_FREE, Objects.requireNonNull(usual.get(MIN_FREE)));
                set(MAX_FREE, Objects.requireNonNull(usual.get(MAX_FREE)));
                usual = Map.of();
            }
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("The free part of the heap cannot be changed: {}", e.toString());
        }
    }

    private static int get(String option) {
        return Integer.parseInt(jvm().getVMOption(option).getValue());
    }

    private static void set(String option, int percent) {
        jvm().setVMOption(option, Integer.toString(percent));
    }

    private static HotSpotDiagnosticMXBean jvm() {
        return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    }
}
