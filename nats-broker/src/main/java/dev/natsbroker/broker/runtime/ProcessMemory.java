package dev.natsbroker.broker.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** The memory limits of this JVM. Pure functions. */
public final class ProcessMemory {
    /** The JVM's overhead besides heap and buffers: classes, compiled code, threads. */
    private static final long JVM_BYTES = 96L << 20;

    private static final long BUFFERS_LEAST = 16L << 20;

    private ProcessMemory() {}

    /** The maximum heap size in bytes. */
    public static long heapMax() {
        return Runtime.getRuntime().maxMemory();
    }

    /**
     * The limit for direct buffers in bytes: the heap size unless a JVM option overrides it, but at most the memory that the container or
     * machine has besides the heap.
     */
    public static long directMax() {
        return Math.min(allowedDirect(), Math.max(BUFFERS_LEAST, machine() - heapMax() - JVM_BYTES));
    }

    private static long machine() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : Long.MAX_VALUE;
    }

    private static long allowedDirect() {
        long given = 0;
        try {
            HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            given = options == null
                    ? 0
                    : Long.parseLong(options.getVMOption("MaxDirectMemorySize").getValue());
        } catch (IllegalArgumentException e) {
            // Not every JVM has this option.
        }
        return given > 0 ? given : heapMax();
    }
}
