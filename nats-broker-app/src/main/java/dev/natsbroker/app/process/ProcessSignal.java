package dev.natsbroker.app.process;

import java.util.Locale;
import java.util.Optional;

/** A signal that controls a server. */
public enum ProcessSignal {
    /** Ctrl-C: stop. */
    INT("interrupt"),
    /** Stop. */
    TERM("terminated"),
    /** Reload the configuration. */
    HUP("hangup"),
    /** Reopen the log file after it was rotated. */
    USR1("user defined signal 1"),
    /** Enter lame duck mode, so that clients can reconnect elsewhere. */
    USR2("user defined signal 2"),
    /** Terminates the process immediately; it cannot be handled. */
    KILL("killed");

    private final String description;

    ProcessSignal(String description) {
        this.description = description;
    }

    /** The name of the signal in the log. */
    public String description() {
        return description;
    }

    /** The signal of a {@code --signal} command; empty for an unknown command. */
    public static Optional<ProcessSignal> ofCommand(String command) {
        return switch (command.toLowerCase(Locale.ROOT)) {
            case "stop" -> Optional.of(KILL);
            case "quit" -> Optional.of(INT);
            case "term" -> Optional.of(TERM);
            case "reload" -> Optional.of(HUP);
            case "reopen" -> Optional.of(USR1);
            case "ldm" -> Optional.of(USR2);
            default -> Optional.empty();
        };
    }
}
