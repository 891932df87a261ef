package dev.natsbroker.app;

/** The entry point of the server process. */
public final class NatsServerApplication {

    private NatsServerApplication() {}

    /** Runs a server, or the command that the flags select, and exits with the same status as nats-server. */
    public static void main(String[] args) throws InterruptedException {
        System.exit(new ServerCommand(Console.ofThisProcess()).run(args));
    }
}
