package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** An outstanding request to a service of another account. {@link OpenRequests} defines which thread may access it. */
final class OpenRequest {
    private static final int ENTRY_BYTES = 240;
    private static final int MEASUREMENT_BYTES = 1024;

    /** The ID by which responses refer to the request; negative while no response is expected. */
    final AtomicLong number = new AtomicLong(OpenRequests.TAKEN);

    /** A slot keeps this until its next request, which may never come. */
    AtomicReference<@Nullable Account> requester;

    ServiceResponses.Terms terms;
    byte[] reply = {};
    int replyLength;
    ServiceLatency.@Nullable Measurement measurement;

    /** Where it is counted; null in a slot. */
    HeapBudget.@Nullable Share share;

    /** The time of the request, or of its last response. */
    final AtomicLong lastNanos = new AtomicLong();

    OpenRequest(Account requester, ServiceResponses.Terms terms) {
        this.requester = requester.untilRemoved();
        this.terms = terms;
    }

    /** Sets the subject that responses are forwarded to, and the start time {@code now}. */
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

    /** Adds it to its share, or with a {@code sign} of -1 takes it out. */
    void count(long sign) {
        if (share != null) {
            share.add(sign * (ENTRY_BYTES + reply.length + (measurement == null ? 0 : MEASUREMENT_BYTES)));
        }
    }
}
