package dev.natsbroker.app.doctor;

import dev.natsbroker.app.remote.Endpoint;
import dev.natsbroker.app.remote.EndpointException;
import dev.natsbroker.app.remote.Flags;
import java.io.PrintStream;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command {@code nats-server doctor}: prints the findings of running servers. */
public final class DoctorCommand {

    private static final String USAGE = """
            Usage: nats-server doctor --server URL [options]
                   nats-server doctor --monitor URL[,URL]
                   nats-server doctor --server URL --silence KIND --stream NAME [--consumer NAME] --reason TEXT
                   nats-server doctor --server URL --unsilence KIND --stream NAME [--consumer NAME]

            Prints the problems of running servers, with causes and remedies. The output contains no credentials and no message data.

                --server URL[,URL]       Checks all servers through one of them; nats://USER:PASSWORD@HOST:PORT, nats://TOKEN@HOST:PORT or
                                         tls://... A system account user sees all findings, other users only their account's.
                --server-creds FILE      Credentials file with JWT and seed
                --server-nkey FILE       File with an NKey seed
                --server-tlsca FILE      CA certificates for verifying the servers (default: Java's trust store)
                --server-tlscert FILE    Client certificate, with --server-tlskey FILE
                --server-tlsfirst        Performs the TLS handshake before the server sends INFO
                --monitor URL[,URL]      Checks each of these servers through its monitoring port; http://HOST:PORT or https://...
                --silence KIND           Silences a kind of finding for a stream or consumer; needs a user of the stream's account
                --unsilence KIND         Reports a silenced kind of finding again

            Exit status, the first that applies: 2 for a problem, 3 for an incomplete check or an invalid command line, 1 for a warning,
            otherwise 0. Silenced findings do not count.
            """;

    private static final Set<String> FLAGS =
            Stream.concat(Stream.of("--monitor"), Silencing.FLAGS.stream()).collect(Collectors.toUnmodifiableSet());

    private final PrintStream out;
    private final Consumer<String> problems;

    /** A command that prints its report to {@code out}. The texts for {@code problems} may contain URLs with passwords. */
    public DoctorCommand(PrintStream out, Consumer<String> problems) {
        this.out = out;
        this.problems = problems;
    }

    /** Runs with the arguments after {@code doctor}; returns the exit status. */
    public int run(List<String> arguments) throws InterruptedException {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            out.print(USAGE);
            return 0;
        }
        Report report = new Report();
        try {
            Map<String, String> flags = Flags.parse(arguments, FLAGS, Set.of());
            if (!Collections.disjoint(flags.keySet(), Silencing.FLAGS)) {
                out.println(Silencing.of(flags).run(Endpoint.of("--server", flags)));
                return 0;
            }
            String monitors = flags.get("--monitor");
            if (monitors == null) {
                new NatsInquiry(Endpoint.of("--server", flags), report).run();
            } else if (flags.size() == 1) {
                new HttpInquiry(monitors, report).run();
            } else {
                throw new EndpointException("--monitor cannot be combined with --server or the --server-* flags");
            }
        } catch (EndpointException e) {
            problems.accept(e.getMessage() + "; see `nats-server doctor --help`");
            return Report.UNCHECKED;
        }
        report.print(out);
        return report.exitStatus();
    }
}
