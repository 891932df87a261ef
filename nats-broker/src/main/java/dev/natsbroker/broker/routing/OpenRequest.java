package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A request to a service of another account that is not answered yet. {@link OpenRequests} says which thread may use it. */
final class OpenRequest {
    /** The number that responses name, or a negative one while it waits for none. */
    final AtomicLong number = new AtomicLong(OpenRequests.TAKEN);

    Account requester;
    ServiceResponses.Terms terms;
    byte[] reply = {};
    int replyLength;
    ServiceLatency.@Nullable Measurement measurement;

    /** When it was made, or answered last. */
    final AtomicLong lastNanos = new AtomicLong();

    OpenRequest(Account requester, ServiceResponses.Terms terms) {
        this.requester = requester;
        this.terms = terms;
    }

    /** Responses go to this subject from {@code now} on. */
    void replyTo(byte[] subject, int offset, int length, long now) {
        if (reply.length < length) {
            reply = new byte[length];
        }
        System.arraycopy(subject, offset, reply, 0, length);
        replyLength = length;
        lastNanos.setRelease(now);
    }

    boolean isOverdue(long now) {
        return now - lastNanos.get() > terms.thresholdNanos();
    }
}
