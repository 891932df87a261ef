package dev.natsbroker.app.migrate;

import dev.natsbroker.app.remote.Endpoint;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The command line of {@code migrate}.
 *
 * @param from the old system
 * @param to the new system
 * @param streams the names of the streams to move; empty for all
 * @param mode how far to go
 * @param replicas of each new stream; 0 for as many as the old one has
 * @param maxPause the longest pause that may be expected when a switch begins
 */
record MigrateOptions(Endpoint from, Endpoint to, Set<String> streams, Mode mode, int replicas, Duration maxPause) {

    static final String USAGE = """
            Usage: nats-server migrate --from URL --to URL [options]

            Moves the streams and consumers of one account from a running system to this server. It can be repeated.

                --from, --to URL[,URL]   The servers; nats://USER:PASSWORD@HOST:PORT, nats://TOKEN@HOST:PORT or tls://...
                --stream NAME            Only this stream; may be repeated (default: all)
                --status                 Only report what is left
                --copy                   Only copy messages; the old streams stay in service
                --replicas N             Replicas of the new streams (default: as configured)
                --max-pause MILLIS       Do not begin a switch that is expected to take longer (default: 1000)

            For each side, with --to- in place of --from-:
                --from-creds FILE        Credentials file with JWT and seed
                --from-nkey FILE         File with an NKey seed
                --from-tlsca FILE        Authorities of the servers' certificates (default: those of Java)
                --from-tlscert FILE      Client certificate, with --from-tlskey FILE
                --from-tlsfirst          TLS handshake before the server's INFO
                --from-domain NAME       JetStream domain

            Exit status: 0 if nothing is left to do, 1 otherwise, 2 for a wrong command line.
            """;

    private static final Pattern WITHOUT_VALUE = Pattern.compile("--(status|copy|(from|to)-tlsfirst)");
    private static final Pattern WITH_VALUE =
            Pattern.compile("--(stream|replicas|max-pause|(from|to)(-(creds|nkey|tlsca|tlscert|tlskey|domain))?)");

    enum Mode {
        STATUS,
        COPY,
        MOVE
    }

    /** @throws MigrationException if the arguments are wrong */
    static MigrateOptions parse(List<String> arguments) {
        Map<String, String> flags = new HashMap<>();
        Set<String> streams = new LinkedHashSet<>();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String[] flag = rest.next().split("=", 2);
            String value = valueOf(flag, rest);
            if (flag[0].equals("--stream")) {
                streams.add(value);
            } else if (flags.put(flag[0], value) != null) {
                throw new MigrationException(flag[0] + " is given twice");
            }
        }
        return new MigrateOptions(
                Endpoint.of("--from", flags),
                Endpoint.of("--to", flags),
                streams,
                modeOf(flags),
                number(flags, "--replicas", 0, StreamConfigRules.REPLICAS_MAX),
                Duration.ofMillis(number(flags, "--max-pause", 1_000, 86_400_000)));
    }

    private static String valueOf(String[] flag, Iterator<String> rest) {
        if (WITHOUT_VALUE.matcher(flag[0]).matches()) {
            if (flag.length > 1) {
                throw new MigrationException(flag[0] + " takes no value");
            }
            return "";
        }
        if (!WITH_VALUE.matcher(flag[0]).matches()) {
            throw new MigrationException("unknown argument " + flag[0]);
        }
        String value = flag.length > 1 ? flag[1] : rest.hasNext() ? rest.next() : "";
        if (value.isBlank() || value.startsWith("--")) {
            throw new MigrationException(flag[0] + " needs a value");
        }
        return value;
    }

    private static Mode modeOf(Map<String, String> flags) {
        if (!flags.containsKey("--status")) {
            return flags.containsKey("--copy") ? Mode.COPY : Mode.MOVE;
        }
        if (flags.containsKey("--copy")) {
            throw new MigrationException("--status and --copy exclude each other");
        }
        return Mode.STATUS;
    }

    private static int number(Map<String, String> flags, String flag, int absent, int max) {
        String value = flags.get(flag);
        if (value == null) {
            return absent;
        }
        if (!value.matches("[1-9]\\d{0,8}") || Integer.parseInt(value) > max) {
            throw new MigrationException(flag + " is " + value + ", but must be a number from 1 to " + max);
        }
        return Integer.parseInt(value);
    }
}
