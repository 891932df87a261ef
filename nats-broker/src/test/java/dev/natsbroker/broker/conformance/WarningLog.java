package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.runtime.ServerLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Keeps the warnings of a server. Thread-safe. */
final class WarningLog implements ServerLog {
    final List<String> lines = new CopyOnWriteArrayList<>();

    @Override
    public void write(Level level, String text) {
        if (isEnabled(level)) {
            lines.add(text);
        }
    }

    @Override
    public boolean isEnabled(Level level) {
        return level == Level.WARN;
    }
}
