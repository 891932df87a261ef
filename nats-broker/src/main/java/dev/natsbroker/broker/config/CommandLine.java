package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.flags.FlagDefinition;
import dev.natsbroker.broker.config.flags.Flags;
import java.util.List;
import java.util.Locale;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The parsed command line of the server: the action, and the options that override the configuration file.
 *
 * <p>Flags, messages and exit statuses match nats-server. Immutable.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class CommandLine {
    private final Action action;
    private final String message;
    private final Flags flags;

    private CommandLine(Action action, String message, Flags flags) {
        this.action = action;
        this.message = message;
        this.flags = flags;
    }

    /** The action that the command line requests. */
    public enum Action {
        /** Start the server. */
        RUN,
        /** Validate the configuration and exit. */
        TEST_CONFIG,
        /** Send a signal to a running server. */
        SIGNAL,
        /** Print the version. */
        VERSION,
        /** Print the flags. */
        HELP,
        /** Print the TLS help. */
        HELP_TLS,
        /** Print the message on standard error and the flags on standard output; the exit status is 0. */
        USAGE,
        /** Print the message on standard error; the exit status is 1. */
        FAIL
    }

    /** Parses the arguments; invalid arguments are reported through the action. */
    public static CommandLine parse(String... args) {
        Flags flags;
        try {
            flags = Flags.parse(args);
        } catch (Flags.FlagException e) {
            return new CommandLine(Action.USAGE, String.valueOf(e.getMessage()), Flags.none());
        }
        Action asked = actionOf(flags);
        return switch (asked) {
            case USAGE, FAIL -> new CommandLine(Action.FAIL, failure(flags), flags);
            default -> new CommandLine(asked, "", flags);
        };
    }

    private static Action actionOf(Flags flags) {
        String word = flags.words().isEmpty() ? "" : flags.words().get(0).toLowerCase(Locale.ROOT);
        if (flags.on(FlagDefinition.VERSION)) {
            return Action.VERSION;
        }
        if (flags.on(FlagDefinition.HELP)) {
            return Action.HELP;
        }
        if (flags.on(FlagDefinition.HELP_TLS)) {
            return Action.HELP_TLS;
        }
        if (!flags.words().isEmpty()) {
            return switch (word) {
                case "version" -> Action.VERSION;
                case "help" -> Action.HELP;
                default -> Action.FAIL;
            };
        }
        if (flags.nonEmpty(FlagDefinition.SIGNAL) != null) {
            return signalParts(flags).length > 2 ? Action.FAIL : Action.SIGNAL;
        }
        if (flags.has(FlagDefinition.TEST_RELOAD)) {
            boolean isComplete = flags.on(FlagDefinition.TEST)
                    && flags.nonEmpty(FlagDefinition.CONFIG) != null
                    && flags.nonEmpty(FlagDefinition.TEST_RELOAD) != null;
            return isComplete ? Action.TEST_CONFIG : Action.FAIL;
        }
        return flags.on(FlagDefinition.TEST) ? Action.TEST_CONFIG : Action.RUN;
    }

    private static String failure(Flags flags) {
        if (!flags.words().isEmpty()) {
            return "unrecognized command: " + GoFormat.quote(flags.words().get(0));
        }
        if (flags.nonEmpty(FlagDefinition.SIGNAL) != null) {
            String[] parts = signalParts(flags);
            return "invalid signal parameters: ["
                    + String.join(" ", List.of(parts).subList(2, parts.length)) + "]";
        }
        return "--test_reload can only be used together with -t and two files: use -t -c RUNNING.conf --test_reload NEW.conf";
    }

    private static String[] signalParts(Flags flags) {
        return String.valueOf(flags.text(FlagDefinition.SIGNAL)).split("=", -1);
    }

    /** The requested action. */
    public Action action() {
        return action;
    }

    /** The error for {@link Action#USAGE} and {@link Action#FAIL}, without the name of the program; empty otherwise. */
    public String message() {
        return message;
    }

    /** Whether {@link Action#RUN} only reports what it would take over from nats-server's store. */
    public boolean isTakeoverDryRun() {
        return flags.on(FlagDefinition.TAKEOVER_DRY_RUN);
    }

    /** The configuration file; null if none is given. */
    public @Nullable String configFile() {
        return flags.nonEmpty(FlagDefinition.CONFIG);
    }

    /** The file whose reload {@link Action#TEST_CONFIG} checks; null if none is given. */
    public @Nullable String reloadedFile() {
        return flags.text(FlagDefinition.TEST_RELOAD);
    }

    /**
     * The signal to send.
     *
     * @throws IllegalStateException unless the action is {@link Action#SIGNAL}
     */
    public SignalRequest signal() {
        if (action != Action.SIGNAL) {
            throw new IllegalStateException("the command line asks for " + action + ", not for a signal");
        }
        String[] parts = signalParts(flags);
        return new SignalRequest(parts[0], parts.length > 1 ? parts[1] : "");
    }

    /** Arguments of the form {@code --some.property=value}, which are not flags and are passed through. */
    public List<String> passedOn() {
        return flags.passedOn();
    }

    /**
     * Loads the options: flags override the configuration file, if one is given, which overrides {@code base}. Also used for reloads.
     *
     * @param loader reads the configuration file
     * @param base values for what neither file nor flags set
     * @throws ConfigException if the file or a flag is invalid
     */
    public LoadedConfig load(ConfigLoader loader, BrokerOptions base) {
        return load(loader, base, configFile());
    }

    /** The same with another file. */
    public LoadedConfig load(ConfigLoader loader, BrokerOptions base, @Nullable String file) {
        LoadedConfig loaded = file == null ? new LoadedConfig(base, List.of()) : loader.load(file, base);
        return loaded.withOptions(new FlagOverrides(flags, loader.files()).over(loaded.options()));
    }

    /** The help text for the flags. */
    public static String usage() {
        return HelpText.USAGE;
    }

    /** The help text for TLS. */
    public static String tlsHelp() {
        return HelpText.tls();
    }
}
