package dev.natsbroker.app;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CommandLine;
import dev.natsbroker.broker.config.LoadedConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The flags {@code -t} and {@code --test_reload}: checks the file, the flags and the Spring properties that a start would use. */
final class CheckCommand {
    private static final int VALID = 0;
    private static final int NEEDS_RESTART = 3;

    private final CommandLine commandLine;
    private final Console console;
    private final OptionsSource source;

    CheckCommand(CommandLine commandLine, Console console) {
        this.commandLine = commandLine;
        this.console = console;
        this.source = new OptionsSource(commandLine);
    }

    /**
     * Returns the exit status.
     *
     * @throws UnusableOptionsException if a server could not start
     */
    int run() {
        String[] arguments = commandLine.passedOn().toArray(String[]::new);
        boolean hasProperties =
                arguments.length > 0 || SpringSources.ofThisProcess().present();
        String file = commandLine.configFile();
        if (file == null && !hasProperties) {
            throw new UnusableOptionsException("must specify [-c, --config] option to check configuration file syntax");
        }
        SpringCheck spring = hasProperties ? new SpringCheck(arguments, source, console) : null;
        BrokerOptions running = check(file, spring);
        console.complain(
                file == null
                        ? "the Spring properties are valid"
                        : "configuration file " + file + " is valid ("
                                + running.process().configDigest() + ")");
        String reloaded = commandLine.reloadedFile();
        return reloaded == null ? VALID : compare(running, check(reloaded, spring), reloaded);
    }

    private BrokerOptions check(@Nullable String file, @Nullable SpringCheck spring) {
        LoadedConfig loaded = source.load(spring == null ? BrokerOptions.defaults() : spring.options(), file);
        // A server starts in spite of warnings, so they must not fail an upgrade of the Helm chart.
        if (!loaded.warnings().isEmpty() && !"ignore".equals(System.getenv("NATS_SERVER_TEST_WARNINGS"))) {
            throw new UnusableOptionsException(String.join("\n", loaded.warnings()));
        }
        loaded.warnings().forEach(console::complain);
        ServerProcess.check(loaded.options());
        if (spring != null) {
            spring.check(loaded);
        }
        loaded.notes().forEach(console::complain);
        return loaded.options();
    }

    private int compare(BrokerOptions running, BrokerOptions wanted, String file) {
        List<String> reasons;
        try {
            reasons = NatsBroker.builder().options(running).restartReasons(wanted);
        } catch (IllegalArgumentException e) {
            // A start accepts the file, so only what a reload would keep of the running options stands in the way.
            reasons = List.of(String.valueOf(e.getMessage()));
        }
        reasons.forEach(console::complain);
        console.complain("configuration file " + file + (reasons.isEmpty() ? " can be reloaded" : " needs a restart"));
        return reasons.isEmpty() ? VALID : NEEDS_RESTART;
    }
}
