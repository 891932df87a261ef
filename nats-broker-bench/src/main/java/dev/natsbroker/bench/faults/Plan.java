package dev.natsbroker.bench.faults;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The parameters of a round.
 *
 * @param seed determines the order, targets and durations of the faults
 * @param duration the period in which new faults start
 * @param payloadBytes the size that messages of the ledger are padded to; 0 for none
 */
record Plan(long seed, Duration duration, int servers, List<Fault> faults, int payloadBytes) {
    private static final int SECONDS_MAX = 7_200;
    private static final int PAYLOAD_BYTES_MAX = 65_536;
    /** The load continues during the last fault, and until the cluster has recovered. */
    private static final int OVERTIME_SECONDS = 60;

    /** Reads {@code --name=value} arguments. */
    static Plan of(List<String> arguments) {
        long seed = new Random().nextInt(1_000_000);
        long seconds = 300;
        long servers = 3;
        long payload = 0;
        List<Fault> faults = List.of(Fault.values());
        for (String argument : arguments) {
            int equals = argument.indexOf('=');
            String value = argument.substring(equals + 1);
            switch (argument.substring(0, equals + 1)) {
                case "--seed=" -> seed = number(argument, value);
                case "--seconds=" -> seconds = number(argument, value);
                case "--servers=" -> servers = number(argument, value);
                case "--payload=" -> payload = number(argument, value);
                case "--faults=" ->
                    faults = Stream.of(value.split(",", -1)).map(Fault::named).toList();
                default ->
                    throw new IllegalArgumentException("Unknown argument " + argument
                            + ": use --seed=N, --seconds=N, --servers=N, --payload=BYTES or --faults=NAME,NAME");
            }
        }
        if (servers != 3 && servers != 5) {
            throw new IllegalArgumentException("Cannot run " + servers + " servers: use 3 or 5");
        }
        if (seconds < 1 || seconds > SECONDS_MAX) {
            throw new IllegalArgumentException("Cannot run for " + seconds + " seconds: use 1 to " + SECONDS_MAX);
        }
        if (payload < 0 || payload > PAYLOAD_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "Cannot pad messages to " + payload + " bytes: use 0 to " + PAYLOAD_BYTES_MAX);
        }
        return new Plan(seed, Duration.ofSeconds(seconds), (int) servers, faults, (int) payload);
    }

    private static long number(String argument, String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("Cannot read " + argument + ": use a whole number", e);
        }
    }

    /** A disk size that the load alone does not fill: logs grow while no majority is up to date, and a server leaves a quarter free. */
    long diskBytes() {
        return (256L << 20) + duration.toSeconds() * (256 << 10) + 5 * paddingBytes() / 2;
    }

    private long paddingBytes() {
        return (duration.toSeconds() + OVERTIME_SECONDS) * LedgerLoad.PER_SECOND * payloadBytes;
    }

    /** Rejects a payload size with which the disks, plus one copy of a store, may exceed the free space in the round's directory. */
    void requireRoom(long freeBytes) {
        long neededBytes = (servers + 1) * diskBytes();
        if (payloadBytes > 0 && neededBytes > freeBytes) {
            throw new IllegalArgumentException(
                    "The disks for " + this + " need " + (neededBytes >> 20) + " MiB, and " + (freeBytes >> 20)
                            + " MiB are free: use a smaller payload, fewer seconds, or a TMPDIR with more room");
        }
    }

    @Override
    public String toString() {
        return "--seed=" + seed + " --seconds=" + duration.toSeconds() + " --servers=" + servers
                + (payloadBytes > 0 ? " --payload=" + payloadBytes : "");
    }
}
