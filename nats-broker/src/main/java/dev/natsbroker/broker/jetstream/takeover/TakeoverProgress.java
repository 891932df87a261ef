package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignMessages;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How much of nats-server's blocks is read, for the log and for health. Updated by the one thread that reads; any thread may query or cancel. */
final class TakeoverProgress {
    private static final String TITLE = "JetStream is taking over the store of nats-server";
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BrokerClock clock;
    private final ServerLog log;
    private long totalBytes;
    private long earlierBytes;
    private long streamBytes;
    private long loggedAtNanos;
    private String step = "";
    private volatile String text = TITLE;
    private volatile boolean isCancelled;

    TakeoverProgress(BrokerClock clock, ServerLog log) {
        this.clock = clock;
        this.log = log;
    }

    /** @param verb what happens to the streams, as a past participle */
    void begin(String verb, List<ForeignStream> streams) throws IOException {
        step = verb;
        totalBytes = 0;
        for (ForeignStream stream : streams) {
            totalBytes += stream.fileBytes();
        }
        earlierBytes = 0;
        loggedAtNanos = clock.nanoTime() - LOG_INTERVAL_NANOS;
        show(0);
    }

    /** Advances {@code messages} like {@link ForeignMessages#next}, and counts what that reads. */
    @Nullable
    NewMessage next(ForeignMessages messages) throws IOException {
        if (isCancelled) {
            throw new CancellationException("the server is stopping");
        }
        NewMessage message = messages.next();
        if (message == null) {
            earlierBytes += messages.bytesRead();
            show(0);
        } else if (messages.bytesRead() != streamBytes) {
            show(messages.bytesRead());
        }
        return message;
    }

    private void show(long bytesOfStream) {
        streamBytes = bytesOfStream;
        text = TITLE + ": " + Survey.size(earlierBytes + streamBytes) + " of " + Survey.size(totalBytes) + " " + step;
        if (clock.nanoTime() - loggedAtNanos >= LOG_INTERVAL_NANOS) {
            loggedAtNanos = clock.nanoTime();
            log.info(text());
        }
    }

    String text() {
        return text;
    }

    void cancel() {
        isCancelled = true;
    }
}
