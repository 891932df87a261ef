package dev.natsbroker.app;

import dev.natsbroker.app.doctor.DoctorCommand;
import dev.natsbroker.app.migrate.MigrateCommand;
import dev.natsbroker.app.rebalance.RebalanceCommand;
import dev.natsbroker.broker.text.NativeText;
import java.util.List;

/** The entry point of the server process. */
public final class NatsServerApplication {

    private NatsServerApplication() {}

    /** Runs a server, or the command that the flags select, and exits with the same status as nats-server. */
    public static void main(String[] args) throws InterruptedException {
        setUpLibraries();
        System.exit(run(Console.ofThisProcess(), args));
    }

    /** Settings of the whole JVM, which an embedded broker leaves to its application. The operator's own values stay. */
    private static void setUpLibraries() {
        // The JDK would let a handshake wait 5 s for an OCSP responder, longer than clients wait.
        System.getProperties().putIfAbsent("jdk.tls.stapling.responseTimeout", "1000");
        // Bouncy Castle would unpack native libraries into the temporary directory, which Ed25519 and bcrypt do not
        // use.
        System.getProperties().putIfAbsent("org.bouncycastle.native.cpu_variant", "java");
        // Logback is on the class path too, but only for a server with Spring properties.
        System.getProperties().putIfAbsent("slf4j.provider", "dev.natsbroker.app.logging.LibraryLogProvider");
        System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
    }

    private static int run(Console console, String[] args) throws InterruptedException {
        for (int i = 0; i < args.length; i++) {
            if (NativeText.isGarbled(args[i])) {
                console.complain("argument " + (i + 1) + " is not ASCII, and " + NativeText.NO_LOCALE);
                return 1;
            }
        }
        try {
            return runCommand(console, args);
        } catch (NativeText.UnencodablePathException e) {
            console.complain("open " + e.getInput() + ": " + e.getReason());
            return 1;
        }
    }

    private static int runCommand(Console console, String[] args) throws InterruptedException {
        List<String> rest = List.of(args).subList(Math.min(1, args.length), args.length);
        return switch (args.length == 0 ? "" : args[0]) {
            case "migrate" -> new MigrateCommand(console.out(), console::complain).run(rest);
            case "doctor" -> new DoctorCommand(console.out(), console::complain).run(rest);
            case "rebalance" -> new RebalanceCommand(console.out(), console::complain).run(rest);
            default -> new ServerCommand(console).run(args);
        };
    }
}
