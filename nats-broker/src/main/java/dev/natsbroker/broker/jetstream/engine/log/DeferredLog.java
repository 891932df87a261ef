package dev.natsbroker.broker.jetstream.engine.log;

import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.journal.SharedLog;
import org.jspecify.annotations.Nullable;

/** The log of stores that are opened before their real log, during recovery. Owned by the lane. */
final class DeferredLog implements CommandLog {
    private @Nullable SharedLog log;

    /** Called when the log was opened. */
    void opened(SharedLog itsLog) {
        log = itsLog;
    }

    /** The log, or null if it is not open. */
    @Nullable
    SharedLog get() {
        return log;
    }

    private SharedLog required() {
        SharedLog own = log;
        if (own != null) {
            return own;
        }
        throw new IllegalStateException("The log is not open: its streams are being recovered");
    }

    @Override
    public long append(long asset, byte type, byte[] bytes, int offset, int length) {
        return required().append(asset, type, bytes, offset, length);
    }

    @Override
    public long position() {
        return required().position();
    }

    @Override
    public boolean isFull() {
        SharedLog own = log;
        return own != null && own.isFull(); // recovery continues as long as it can
    }

    @Override
    public void lackSpace() {
        SharedLog own = log;
        if (own != null) {
            own.lackSpace();
        }
    }

    @Override
    public boolean hasFailed() {
        return required().hasFailed();
    }
}
