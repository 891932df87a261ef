package dev.natsbroker.broker.retention;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import javax.management.JMException;
import javax.management.ObjectName;

/** What a full collection leaves: the number of instances of each class, and the bytes of all. */
record LiveHeap(Map<String, Long> instances, long bytes) {

    static LiveHeap measure() {
        Map<String, Long> instances = new HashMap<>();
        long bytes = 0;
        for (String line : histogram().lines().toList()) {
            String[] columns = line.strip().split(" +", -1);
            if (columns.length > 3 && columns[0].endsWith(":") && !isFiller(columns[3])) {
                instances.merge(columns[3], Long.valueOf(columns[1]), Long::sum);
                bytes += Long.parseLong(columns[2]);
            }
        }
        return new LiveHeap(instances, bytes);
    }

    /** A collector fills gaps with objects that nothing refers to; the histogram may show them as arrays of ints. */
    private static boolean isFiller(String className) {
        return className.contains("Filler") || className.equals("[I");
    }

    private static String histogram() {
        try {
            return ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()})
                    .toString();
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The selected classes that have gained instances, and how many. */
    Map<String, Long> growthSince(LiveHeap before, Predicate<String> classes) {
        Map<String, Long> growth = new TreeMap<>();
        instances.forEach((name, count) -> {
            long more = count - before.instances.getOrDefault(name, 0L);
            if (more > 0 && classes.test(name)) {
                growth.put(name, more);
            }
        });
        return growth;
    }
}
