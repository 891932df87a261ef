package dev.natsbroker.app.migrate;

import dev.natsbroker.app.remote.EndpointException;
import io.nats.client.Connection;
import io.nats.client.api.ServerInfo;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/** The command {@code nats-server migrate}. */
public final class MigrateCommand {

    private static final String NAME = "nats-server migrate";
    private static final int WRONG_USAGE = 2;

    /** Where a running command responds, in the old system. */
    private static final String RUNNING = "$MIGRATED.by.command";

    private static final String ACK_PROBE = "$JS.ACK.$MIGRATED";

    /** How long a subscription may take to cross a leaf node connection. */
    private static final Duration PROPAGATION = Duration.ofMillis(100);

    private final PrintStream out;
    private final Consumer<String> problems;

    /** A command that reports its progress to {@code out}. The texts for {@code problems} may contain URLs with passwords. */
    public MigrateCommand(PrintStream out, Consumer<String> problems) {
        this.out = out;
        this.problems = problems;
    }

    /** Runs with the arguments after {@code migrate}; returns the exit status. */
    public int run(List<String> arguments) throws InterruptedException {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            out.print(MigrateOptions.USAGE);
            return 0;
        }
        MigrateOptions options;
        try {
            options = MigrateOptions.parse(arguments);
        } catch (MigrationException | EndpointException e) {
            problems.accept(e.getMessage() + "; see `nats-server migrate --help`");
            return WRONG_USAGE;
        }
        try {
            return connectAndRun(options) ? 0 : 1;
        } catch (MigrationException | EndpointException e) {
            problems.accept(String.valueOf(e.getMessage()));
            return 1;
        }
    }

    @SuppressWarnings("try") // closing a connection may be interrupted, which this method passes on
    private boolean connectAndRun(MigrateOptions options) throws InterruptedException {
        Lock switching = new ReentrantLock(true);
        // On SIGINT and SIGTERM, the process ends after the switch in progress, and begins no other.
        Runtime.getRuntime().addShutdownHook(new Thread(switching::lock, "migrate-shutdown"));
        try (Connection from = options.from().connect(NAME, problems);
                Connection to = options.to().connect(NAME, problems)) {
            ApiClient old = new ApiClient("the old system", from, options.from().apiPrefix());
            ApiClient destination =
                    new ApiClient("the new system", to, options.to().apiPrefix());
            destination.call("INFO", ApiClient.object());
            if (options.mode() != MigrateOptions.Mode.STATUS) {
                requireOnlyRun(old);
                requireSeparateAcks(old, destination);
            }
            return new AccountMigration(old, destination, options, out, switching).run();
        }
    }

    /** One run could undo the freeze on which another relies. A subscription is a lock that ends with its process. */
    private static void requireOnlyRun(ApiClient old) {
        respondOn(old.connection(), RUNNING);
        if (getsResponse(old, RUNNING)) {
            throw new MigrationException(
                    "another `nats-server migrate` is running in this account; wait for it, or use --status");
        }
    }

    /**
     * The old and the new consumer have the same ack subjects, and a cluster of nats-server 2.9 resets a stream on the ack of a sequence that it
     * lacks. Two connections to the same side cannot tell.
     */
    private static void requireSeparateAcks(ApiClient old, ApiClient destination) {
        if (sideOf(old).equals(sideOf(destination))) {
            return;
        }
        respondOn(old.connection(), ACK_PROBE);
        if (Polling.until(PROPAGATION, () -> getsResponse(destination, ACK_PROBE))) {
            throw new MigrationException("acknowledgements of the new system reach the old one;"
                    + " add \"$JS.ACK.>\" to deny_exports and deny_imports of the leaf node remote");
        }
    }

    private static String sideOf(ApiClient system) {
        ServerInfo server = system.connection().getServerInfo();
        return Objects.requireNonNullElse(server.getCluster(), server.getServerId());
    }

    private static void respondOn(Connection connection, String subject) {
        connection
                .createDispatcher(request -> connection.publish(request.getReplyTo(), new byte[0]))
                .subscribe(subject);
    }

    private static boolean getsResponse(ApiClient system, String subject) {
        return system.request(subject, null, new byte[0], Duration.ofSeconds(1)).join() != null;
    }
}
