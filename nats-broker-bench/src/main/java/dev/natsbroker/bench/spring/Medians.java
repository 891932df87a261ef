package dev.natsbroker.bench.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** The measurements of one side of a comparison. */
final class Medians {
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final List<Double> values = new ArrayList<>();

    /** Adds the measurement of a round and returns it. */
    double add(double value) {
        values.add(value);
        return value;
    }

    /** Repeats a measurement of a rate for two seconds, since a shorter round depends too much on pauses; adds and returns the rate of all. */
    double addRate(Callable<Double> measurement) throws Exception {
        long end = System.nanoTime() + ROUND_NANOS;
        double secondsPerMessage = 0;
        int runs = 0;
        do {
            secondsPerMessage += 1 / measurement.call();
            runs++;
        } while (System.nanoTime() - end < 0);
        return add(runs / secondsPerMessage);
    }

    /** The median of all rounds. */
    double median() {
        List<Double> sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }

    static int rounds(String[] args) {
        return args.length > 0 ? Integer.parseInt(args[0]) : 7;
    }
}
