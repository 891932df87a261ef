package dev.natsbroker.spring.cloud.stream.inbound;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tracks polled messages in progress, and signals progress for them so that the server does not redeliver them. Thread-safe. */
final class PolledMessages {
    private final ScheduledExecutorService scheduler;
    private final Set<AckCallback> inWork = ConcurrentHashMap.newKeySet();
    private volatile @Nullable ScheduledFuture<?> signals;

    PolledMessages(ScheduledExecutorService scheduler) {
        this.scheduler = scheduler;
    }

    /** Starts signaling progress for each message before {@code ackWait} expires. */
    void begin(Duration ackWait) {
        end();
        long period = Math.max(5, ackWait.dividedBy(3).toMillis());
        signals = scheduler.scheduleWithFixedDelay(this::signal, period, period, TimeUnit.MILLISECONDS);
    }

    void end() {
        ScheduledFuture<?> current = signals;
        if (current != null) {
            current.cancel(false);
        }
    }

    void add(AckCallback message) {
        inWork.add(message);
    }

    /** A thread that polls again has left its last message unsettled only if the conversion failed. The server redelivers that message. */
    void forgetThoseOfCurrentThread() {
        inWork.removeIf(AckCallback::isOfCurrentThread);
    }

    private void signal() {
        inWork.removeIf(message -> !message.signalProgress());
    }
}
