package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.OutboundMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages that one thread takes into other accounts at this moment. A service may itself be imported from a third account, so one
 * message may cross while another one does. Owned by the thread.
 */
final class AccountHops {
    /** Longer ways are loops that were not noticed in the configuration. */
    private static final int DEPTH_MAX = 8;

    private final List<Crossing> hops = new ArrayList<>();
    private int depth;

    /** One message on its way, used again for later ones. */
    static final class Crossing {
        /** The message as it is published in the other account. */
        final OutboundMessage message = new OutboundMessage();
        /** Who has asked in the requests that crossed last. */
        final RequestInfo.Recent requesters = new RequestInfo.Recent();

        /** The account in which the request was first published; null for a response. */
        @Nullable
        String firstAccount;
        /** The reply subject with which it was first published, if that is of a fast batch. */
        @Nullable
        String batchReply;
        /** The account that it goes to. */
        String account = "";

        private byte[] subject = {};

        /** A copy of the first {@code length} bytes, valid until the crossing ends. */
        byte[] keepSubject(byte[] bytes, int length) {
            if (subject.length < length) {
                subject = new byte[2 * length];
            }
            System.arraycopy(bytes, 0, subject, 0, length);
            return subject;
        }
    }

    /** Whether one more message may cross. */
    boolean mayBegin() {
        return depth < DEPTH_MAX;
    }

    /** Begins; {@link #end} has to follow. */
    Crossing begin(String account) {
        if (depth == hops.size()) {
            hops.add(new Crossing());
        }
        Crossing next = hops.get(depth++);
        next.account = account;
        next.firstAccount = null;
        next.batchReply = null;
        return next;
    }

    void end() {
        depth--;
    }

    /** Whether the message that is published now has crossed before. */
    boolean isUnderWay() {
        return depth > 0;
    }

    /** The message that crosses now. */
    Crossing current() {
        return hops.get(depth - 1);
    }
}
