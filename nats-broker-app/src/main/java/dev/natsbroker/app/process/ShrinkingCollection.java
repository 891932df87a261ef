package dev.natsbroker.app.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * A garbage collection that shrinks the heap further than the JVM's others may. G1 shrinks it after each marking, also under load, and a heap
 * with little room is marked again and again.
 */
final class ShrinkingCollection implements Runnable {
    /** Set by the launcher where it has chosen the JVM's ratios of free heap. An operator's own stay as they are. */
    static final String PROPERTY = "natsbroker.heap.shrinks-when-idle";

    private static final String LEAST_FREE = "MinHeapFreeRatio";
    private static final String MOST_FREE = "MaxHeapFreeRatio";
    private static final int LEAST_FREE_PERCENT = 30;
    private static final int MOST_FREE_PERCENT = 50;

    @Override
    public void run() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String least = jvm.getVMOption(LEAST_FREE).getValue();
        String most = jvm.getVMOption(MOST_FREE).getValue();
        if (Integer.parseInt(most) <= MOST_FREE_PERCENT) { // an operator has lowered it with jcmd
            System.gc();
            return;
        }
        // The JVM refuses a minimum above the maximum, hence the two orders.
        jvm.setVMOption(LEAST_FREE, String.valueOf(LEAST_FREE_PERCENT));
        jvm.setVMOption(MOST_FREE, String.valueOf(MOST_FREE_PERCENT));
        try {
            System.gc();
            System.gc(); // the first has only found the garbage that shares its regions with live objects
        } finally {
            jvm.setVMOption(MOST_FREE, most);
            jvm.setVMOption(LEAST_FREE, least);
        }
    }
}
