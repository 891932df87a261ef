package dev.natsbroker.bench.faults;

/** Tells what happens, with the time of day so that it can be laid beside the logs of the servers. */
final class Progress {
    private Progress() {}

    static void say(String line) {
        System.out.printf("%1$tT.%1$tL %2$s%n", System.currentTimeMillis(), line);
    }
}
