package dev.natsbroker.spring.listener.jetstream.decide;

import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.listener.method.TerminalFailures;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Recognizes the failures that the application has named in {@code pauseOn}. Immutable. */
final class OutageRule {
    private static final int UNRELATED = Integer.MAX_VALUE;

    private final List<Class<? extends Throwable>> pauseOn;
    private final List<Class<? extends Throwable>> terminal;

    OutageRule(ListenerSettings settings) {
        this.pauseOn = settings.pauseOn();
        this.terminal = settings.errorHandler() instanceof RetrySettings retries ? retries.terminal() : List.of();
    }

    /**
     * The named exception among a failure and its causes; null if there is none. An unreadable message is no outage, although its cause is often
     * an {@code IOException}. If {@code terminal} matches too, the closer superclass wins, as it does in the rollback rules of a transaction.
     */
    @Nullable
    Throwable namedIn(Throwable failure) {
        Throwable named = null;
        int closest = UNRELATED;
        int closestTerminal = UNRELATED;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            int distance = distance(cause, pauseOn);
            if (distance < closest) {
                named = cause;
                closest = distance;
            }
            closestTerminal = Math.min(closestTerminal, distance(cause, terminal));
        }
        return closest < closestTerminal && !TerminalFailures.contains(TerminalFailures.DEFAULT, failure)
                ? named
                : null;
    }

    private static int distance(Throwable failure, List<Class<? extends Throwable>> types) {
        int distance = 0;
        for (Class<?> type = failure.getClass(); type != null; type = type.getSuperclass()) {
            if (types.contains(type)) {
                return distance;
            }
            distance++;
        }
        return UNRELATED;
    }
}
