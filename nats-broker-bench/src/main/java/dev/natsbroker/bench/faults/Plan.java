package dev.natsbroker.bench.faults;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * What a round is asked to do.
 *
 * @param seed decides the order of the faults, whom they hit and how long they last
 * @param duration for how long new faults begin
 */
record Plan(long seed, Duration duration, int servers, List<Fault> faults) {
    private static final int SECONDS_MAX = 7_200;

    /** Reads {@code --name=value} arguments. */
    static Plan of(List<String> arguments) {
        long seed = new Random().nextInt(1_000_000);
        long seconds = 300;
        long servers = 3;
        List<Fault> faults = List.of(Fault.values());
        for (String argument : arguments) {
            int equals = argument.indexOf('=');
            String value = argument.substring(equals + 1);
            switch (argument.substring(0, equals + 1)) {
                case "--seed=" -> seed = number(argument, value);
                case "--seconds=" -> seconds = number(argument, value);
                case "--servers=" -> servers = number(argument, value);
                case "--faults=" ->
                    faults = Stream.of(value.split(",", -1)).map(Fault::named).toList();
                default ->
                    throw new IllegalArgumentException("Unknown argument " + argument
                            + ": use --seed=N, --seconds=N, --servers=N or --faults=NAME,NAME");
            }
        }
        if (servers != 3 && servers != 5) {
            throw new IllegalArgumentException("Cannot run " + servers + " servers: use 3 or 5");
        }
        if (seconds < 1 || seconds > SECONDS_MAX) {
            throw new IllegalArgumentException("Cannot run for " + seconds + " seconds: use 1 to " + SECONDS_MAX);
        }
        return new Plan(seed, Duration.ofSeconds(seconds), (int) servers, faults);
    }

    private static long number(String argument, String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("Cannot read " + argument + ": use a whole number", e);
        }
    }

    /** The size of a disk that the load alone does not fill. */
    long diskBytes() {
        return (256L << 20) + duration.toSeconds() * (256 << 10);
    }

    @Override
    public String toString() {
        return "--seed=" + seed + " --seconds=" + duration.toSeconds() + " --servers=" + servers;
    }
}
