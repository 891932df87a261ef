package dev.natsbroker.app;

import dev.natsbroker.app.process.SignalCommand;
import dev.natsbroker.app.training.TrainingRun;
import dev.natsbroker.broker.BrokerStartException;
import dev.natsbroker.broker.BrokerVersion;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CommandLine;
import dev.natsbroker.broker.config.SignalRequest;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.engine.disk.StoreProblems;
import dev.natsbroker.broker.jetstream.takeover.DryRun;
import dev.natsbroker.broker.jwt.OperatorMode;
import dev.natsbroker.broker.text.UrlSecrets;
import java.io.IOException;

/** Executes the command line. */
final class ServerCommand {
    private static final int DONE = 0;
    private static final int FAILED = 1;

    private final Console console;

    ServerCommand(Console console) {
        this.console = console;
    }

    /** Executes the command and returns the exit status. For a server, blocks until it has stopped. */
    int run(String[] args) throws InterruptedException {
        CommandLine commandLine = CommandLine.parse(TrainingRun.isWanted() ? TrainingRun.prepare() : args);
        try {
            return switch (commandLine.action()) {
                case RUN -> commandLine.isTakeoverDryRun() ? dryRun(commandLine) : runServer(commandLine);
                case TEST_CONFIG -> new CheckCommand(commandLine, console).run();
                case SIGNAL -> signal(commandLine.signal());
                case VERSION -> print("nats-server: v" + BrokerVersion.COMPATIBLE + "\n" + BrokerVersion.product());
                case HELP -> print(CommandLine.usage());
                case HELP_TLS -> print(CommandLine.tlsHelp());
                case USAGE -> {
                    console.err().println(UrlSecrets.hide(String.valueOf(commandLine.message())));
                    yield print(CommandLine.usage());
                }
                case FAIL -> fail(commandLine.message());
            };
        } catch (UnusableOptionsException e) {
            return fail(String.valueOf(e.getMessage()));
        }
    }

    private int print(String text) {
        console.out().println(text);
        return DONE;
    }

    private int fail(String message) {
        console.complain(message);
        return FAILED;
    }

    private int dryRun(CommandLine commandLine) {
        BrokerOptions options =
                new OptionsSource(commandLine).load(BrokerOptions.defaults()).options();
        try {
            return new DryRun(Disk.system(), OperatorMode.withSystemAccount(options), console.out()::println).run()
                    ? DONE
                    : FAILED;
        } catch (IllegalArgumentException e) {
            return fail(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return fail(
                    String.valueOf(StoreProblems.explain(e, options.jetStream().dataDirectory())
                            .getMessage()));
        }
    }

    private int signal(SignalRequest request) {
        String argument = request.target().isEmpty() ? request.command() : request.command() + "=" + request.target();
        String problem = new SignalCommand(NatsServerApplication.class.getName()).run(argument);
        return problem == null ? DONE : fail(problem);
    }

    private int runServer(CommandLine commandLine) throws InterruptedException {
        ServerProcess server = new ServerProcess(new OptionsSource(commandLine), console, System::exit);
        SpringHost spring = new SpringHost(server);
        try {
            String[] forSpring = commandLine.passedOn().toArray(String[]::new);
            SpringSources sources = SpringSources.ofThisProcess();
            if (forSpring.length > 0 || sources.present()) {
                spring.runWithBroker(forSpring);
            } else {
                spring.runWhenAsked(sources.unused());
            }
            if (TrainingRun.isWanted()) {
                TrainingRun.train(server.broker());
            }
            server.awaitStopped();
            return DONE;
        } catch (BrokerStartException e) {
            server.log().fatal(String.valueOf(e.getMessage()));
            return FAILED;
        }
    }
}
