package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.listener.jetstream.Ack;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.acks.AcknowledgmentCallback;

/** Adapts the acknowledgement of a message to Spring Integration. Thread-safe. */
final class AckCallback implements AcknowledgmentCallback {
    private static final Logger log = LoggerFactory.getLogger(AckCallback.class);

    private static final Duration KEPT_DELAY = Duration.ofMinutes(1);

    private static final String REJECTED = "rejected by the application";

    private final Ack ack;
    private final Thread receiver = Thread.currentThread();
    private volatile boolean auto;
    private volatile boolean keepsFailed;
    private volatile boolean discardsRejected;
    private volatile boolean hasFailed;

    /** If {@code auto} is true, the handler's caller acknowledges after the handler returns. */
    AckCallback(Ack ack, boolean auto) {
        this.ack = ack;
        this.auto = auto;
    }

    @Override
    public void acknowledge(Status status) {
        if (auto && Thread.currentThread().isInterrupted()) {
            giveBack();
            return;
        }
        switch (status) {
            case ACCEPT -> ack.ack();
            case REQUEUE -> ack.nak();
            case REJECT -> reject();
        }
    }

    /** A handler that was interrupted has neither finished nor used its attempts. The thread's flag would fail the nak. */
    private void giveBack() {
        Thread.interrupted();
        try {
            ack.nak();
        } finally {
            Thread.currentThread().interrupt();
        }
    }

    /** Spring Cloud Stream rejects a polled message whose failure was not handled, which would skip it for good. */
    private void reject() {
        if (hasFailed && keepsFailed) {
            ack.nak(KEPT_DELAY);
        } else {
            ack.term(
                    discardsRejected && !hasFailed
                            ? "{\"dead_letter\":false,\"message\":\"" + REJECTED + "\"}"
                            : REJECTED);
        }
    }

    /** Sets whether a message stays unacknowledged after its last attempt. */
    void setKeepsFailed(boolean value) {
        keepsFailed = value;
    }

    /** Sets whether the server must be told to store no dead letter for a message that the application rejects. */
    void setDiscardsRejected(boolean value) {
        discardsRejected = value;
    }

    /** Records that the last attempt to handle the message has failed. */
    void failed() {
        hasFailed = true;
    }

    boolean isOfCurrentThread() {
        return receiver == Thread.currentThread();
    }

    @Override
    public boolean isAcknowledged() {
        return ack.isSettled();
    }

    @Override
    public boolean isAutoAck() {
        return auto;
    }

    @Override
    public void noAutoAck() {
        auto = false;
    }

    /**
     * Notifies the server that the message is in progress.
     *
     * @return false if it no longer is, or the application has taken over
     */
    boolean signalProgress() {
        if (!auto || ack.isSettled()) {
            return false;
        }
        try {
            ack.inProgress();
        } catch (IllegalStateException e) {
            log.debug("Cannot signal progress while disconnected", e);
        }
        return true;
    }
}
