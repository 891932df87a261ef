package dev.natsbroker.spring.client.pull;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The consumer and subscription that packs came from. Acknowledges their messages as ranges of stream sequences: {@code +ACKS 7-500,502}.
 *
 * <p>Each pack has acknowledgements of its own. The server verifies only the last message of one, and between two packs the stream may have
 * been created again.
 *
 * @param ackPrefix what precedes the numbers in an ack subject
 * @param ackSuffix what follows them
 */
public record PackOrigin(
        Connection connection, Subscription subscription, String sid, String ackPrefix, String ackSuffix) {
    /** With 19 digits in each number, this many ranges stay below the server's 4 KiB. */
    private static final int RANGES_MAX = 100;

    private static final int SEQUENCES_MAX = 65_536;
    private static final Comparator<PackedMessage> BY_PACK_AND_SEQUENCE = (one, other) -> one.pack() == other.pack()
            ? Long.compare(one.streamSequence(), other.streamSequence())
            : Long.compare(one.pack(), other.pack());

    String ackSubject(PackedMessage.Numbers of) {
        return ackPrefix
                + of.deliveries()
                + '.'
                + of.streamSequence()
                + '.'
                + of.consumerSequence()
                + '.'
                + of.timeNanos()
                + '.'
                + of.pending()
                + ackSuffix;
    }

    /**
     * Acknowledges messages of this origin.
     *
     * @param messages sorted by this call
     * @param confirmTimeout how long to wait for the server's confirmation; null not to ask for one
     */
    public void acknowledge(List<PackedMessage> messages, @Nullable Duration confirmTimeout)
            throws InterruptedException, TimeoutException {
        messages.sort(BY_PACK_AND_SEQUENCE);
        List<Future<Message>> confirmations = new ArrayList<>();
        for (int next = 0; next < messages.size(); ) {
            StringBuilder text = new StringBuilder("+ACKS ");
            next = appendRanges(messages, next, text);
            Message last = messages.get(next - 1);
            byte[] payload = text.toString().getBytes(US_ASCII);
            if (confirmTimeout == null) {
                connection.publish(last.getReplyTo(), payload);
            } else {
                confirmations.add(connection.requestWithTimeout(last.getReplyTo(), payload, confirmTimeout));
            }
        }
        if (confirmTimeout != null) {
            await(confirmations, confirmTimeout);
        }
    }

    /** Waits in real time, as the requests of jnats do. */
    private void await(List<Future<Message>> confirmations, Duration timeout)
            throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            for (Future<Message> confirmation : confirmations) {
                confirmation.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (ExecutionException | CancellationException | TimeoutException e) {
            TimeoutException missing = new TimeoutException("No confirmation on " + ackPrefix + "> within " + timeout);
            missing.initCause(e);
            throw missing;
        }
    }

    /** Appends what fits into one acknowledgement; returns the index of the first delivery that is left. */
    private static int appendRanges(List<PackedMessage> sorted, int from, StringBuilder text) {
        int limit = Math.min(sorted.size(), from + SEQUENCES_MAX);
        int end = from + 1;
        while (end < limit && sorted.get(end).pack() == sorted.get(from).pack()) {
            end++;
        }
        int next = from;
        for (int ranges = 0; ranges < RANGES_MAX && next < end; ranges++) {
            long first = sorted.get(next).streamSequence();
            long last = first;
            // two deliveries of one message have the same sequence
            while (next < end && sorted.get(next).streamSequence() <= last + 1) {
                last = sorted.get(next++).streamSequence();
            }
            text.append(ranges == 0 ? "" : ",").append(first);
            if (last > first) {
                text.append('-').append(last);
            }
        }
        return next;
    }

    void confirm(String ackSubject, byte[] payload, Duration timeout) throws InterruptedException, TimeoutException {
        if (connection.request(ackSubject, payload, timeout) == null) {
            throw new TimeoutException("No confirmation on " + ackSubject + " within " + timeout);
        }
    }
}
