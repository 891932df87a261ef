package dev.natsbroker.app;

import dev.natsbroker.app.migrate.MigrateCommand;
import java.util.List;

/** The entry point of the server process. */
public final class NatsServerApplication {

    private NatsServerApplication() {}

    /** Runs a server, or the command that the flags select, and exits with the same status as nats-server. */
    public static void main(String[] args) throws InterruptedException {
        Console console = Console.ofThisProcess();
        boolean migrates = args.length > 0 && args[0].equals("migrate");
        System.exit(
                migrates
                        ? new MigrateCommand(console.out(), console::complain)
                                .run(List.of(args).subList(1, args.length))
                        : new ServerCommand(console).run(args));
    }
}
