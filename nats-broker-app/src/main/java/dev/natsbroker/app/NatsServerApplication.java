package dev.natsbroker.app;

import dev.natsbroker.app.doctor.DoctorCommand;
import dev.natsbroker.app.migrate.MigrateCommand;
import java.util.List;

/** The entry point of the server process. */
public final class NatsServerApplication {

    private NatsServerApplication() {}

    /** Runs a server, or the command that the flags select, and exits with the same status as nats-server. */
    public static void main(String[] args) throws InterruptedException {
        System.exit(run(Console.ofThisProcess(), args));
    }

    private static int run(Console console, String[] args) throws InterruptedException {
        List<String> rest = List.of(args).subList(Math.min(1, args.length), args.length);
        return switch (args.length == 0 ? "" : args[0]) {
            case "migrate" -> new MigrateCommand(console.out(), console::complain).run(rest);
            case "doctor" -> new DoctorCommand(console.out(), console::complain).run(rest);
            default -> new ServerCommand(console).run(args);
        };
    }
}
