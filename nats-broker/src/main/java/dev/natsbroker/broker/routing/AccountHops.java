package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.OutboundMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stack of messages that one thread is currently forwarding to other accounts. A service may itself be imported from a third account, so
 * crossings can nest. Owned by that thread.
 */
final class AccountHops {
    /** A longer chain is an import cycle that configuration validation did not detect. */
    static final int DEPTH_MAX = 8;

    private final List<Crossing> hops = new ArrayList<>();
    private int depth;

    /** The state of one message in transit; reused for later messages. */
    static final class Crossing {
        /** The message as it is published in the other account. */
        final OutboundMessage message = new OutboundMessage();
        /** Cached requester headers of the most recent requests. */
        final RequestInfo.Recent requesters = new RequestInfo.Recent();

        /** The account in which the request was first published; null for a response. */
        @Nullable
        String firstAccount;
        /** The original reply subject, if it belongs to a fast batch. */
        @Nullable
        String batchReply;

        /** The request as it was published in the first account; null for a response. */
        @Nullable
        Message firstRequest;
        /** The client that published the request; null for a response. */
        @Nullable
        MessageSender publisher;
        /** The destination account. */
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

    /** Begins a crossing; the caller must call {@link #end}. */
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
        Crossing ended = hops.get(--depth);
        ended.publisher = null; // must not keep a closed connection
        ended.firstRequest = null;
    }

    /** Lets go of past requesters. Called between two messages. */
    void sweep() {
        for (Crossing hop : hops) {
            hop.requesters.clear();
            hop.message.forgetOrigin();
        }
    }

    /** Whether the message being published has already crossed an account boundary. */
    boolean isUnderWay() {
        return depth > 0;
    }

    /** The current crossing. */
    Crossing current() {
        return hops.get(depth - 1);
    }
}
