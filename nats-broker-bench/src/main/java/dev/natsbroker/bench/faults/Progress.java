package dev.natsbroker.bench.faults;

/** Prints progress with the time of day, so that it can be correlated with the server logs. */
final class Progress {
    private Progress() {}

    static void say(String line) {
        System.out.printf("%1$tT.%1$tL %2$s%n", System.currentTimeMillis(), line);
    }
}
