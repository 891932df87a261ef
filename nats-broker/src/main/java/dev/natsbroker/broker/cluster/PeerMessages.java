package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.Chunk;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.QueueNames;

/**
 * Encodes messages for other servers; the grammar is that of {@link dev.natsbroker.broker.protocol.PeerMessage}. An instance holds the parts
 * that are common to all messages of an account on one connection. Immutable.
 *
 * <p>If JetStream delivers a message under a subject other than its own, the original subject is appended to the ack reply subject after an
 * {@code @}.
 */
public final class PeerMessages {
    private static final int RMSG = 'R' << 24 | 'M' << 16 | 'S' << 8 | 'G';
    private static final int LMSG = 'L' << 24 | 'M' << 16 | 'S' << 8 | 'G';
    private static final int HMSG = 'H' << 24 | 'M' << 16 | 'S' << 8 | 'G';
    private static final int VERB_LENGTH = 5;
    private static final byte[] NOTHING = {};

    /** The verb of messages without headers, its first letter in the highest byte. */
    private final int verb;
    /** The fields that precede the subject. */
    private final byte[] fields;
    /** The prefix of reply subjects. */
    private final byte[] replyPrefix;
    /** Whether the verb is the same with and without headers, and the header length is always present. */
    private final boolean isOfLeafOnRoute;

    private PeerMessages(int verb, byte[] fields, byte[] replyPrefix, boolean isOfLeafOnRoute) {
        this.verb = verb;
        this.fields = fields;
        this.replyPrefix = replyPrefix;
        this.isOfLeafOnRoute = isOfLeafOnRoute;
    }

    /**
     * The encoder for a route or gateway.
     *
     * @param account the account name followed by a space; empty on a connection dedicated to one account
     */
    public static PeerMessages ofRoute(byte[] account) {
        return new PeerMessages(RMSG, account, NOTHING, false);
    }

    /** The encoder for a leaf node connection. */
    public static PeerMessages ofLeafNode() {
        return new PeerMessages(LMSG, NOTHING, NOTHING, false);
    }

    /** Returns a copy for messages that come from leaf nodes of the cluster {@code origin}. */
    public PeerMessages from(byte[] origin) {
        byte[] all = new byte[origin.length + 1 + fields.length];
        System.arraycopy(origin, 0, all, 0, origin.length);
        all[origin.length] = ' ';
        System.arraycopy(fields, 0, all, origin.length + 1, fields.length);
        return new PeerMessages(LMSG, all, replyPrefix, true);
    }

    /** Returns a copy that prepends {@code prefix} to reply subjects. */
    public PeerMessages withReplyPrefix(byte[] prefix) {
        return new PeerMessages(verb, fields, prefix, isOfLeafOnRoute);
    }

    /**
     * Appends {@code message}.
     *
     * @param queues the queue groups that the remote server must deliver to
     */
    public void append(Staging target, Message message, QueueNames queues) {
        boolean isAsIs = queues.count() == 0
                && replyPrefix.length == 0
                && !isOfLeafOnRoute
                && !(message.isShownAsAnother() && message.awaitsAck());
        if (isAsIs) {
            int subjectLength = message.subjectLength();
            int tailLength = message.tailLength();
            Chunk chunk = target.beginMessage(
                    VERB_LENGTH + fields.length + subjectLength + 1 + tailLength, message.bodyLength());
            putHead(chunk, message, message.headersLength() > 0 ? HMSG : verb);
            target.putTail(chunk, message);
        } else {
            appendInParts(target, message, queues, message.headersLength());
        }
    }

    /** Appends {@code message}, or only its payload for a server that does not support headers. */
    public void append(Staging target, Message message, QueueNames queues, boolean withHeaders) {
        if (withHeaders || message.headersLength() == 0) {
            append(target, message, queues);
        } else {
            appendInParts(target, message, queues, 0);
        }
    }

    private void putHead(Chunk chunk, Message message, int shownVerb) {
        chunk.putFour(shownVerb);
        chunk.put(' ');
        chunk.put(fields, 0, fields.length);
        chunk.put(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        chunk.put(' ');
    }

    /** @param headers the length of the headers that are sent, 0 to omit them */
    private void appendInParts(Staging target, Message message, QueueNames queues, int headers) {
        boolean showsHeaders = headers > 0 || isOfLeafOnRoute;
        int body = message.bodyLength() - (message.headersLength() - headers);
        boolean carriesSubject = message.isShownAsAnother() && message.awaitsAck();
        int reply = replyLength(message, carriesSubject);
        int length = VERB_LENGTH
                + fields.length
                + message.subjectLength()
                + 1
                + (reply > 0 ? reply + 1 : 0)
                + lengthOf(queues)
                + (showsHeaders ? Digits.count(headers) + 1 : 0)
                + Digits.count(body)
                + 2
                + body
                + 2;
        Chunk chunk = target.beginMessage(length, body);
        putHead(chunk, message, headers > 0 && !isOfLeafOnRoute ? HMSG : verb);
        if (queues.count() > 0) {
            chunk.put(reply > 0 ? '+' : '|');
            chunk.put(' ');
        }
        if (reply > 0) {
            putReply(chunk, message, carriesSubject);
        }
        for (int i = 0; i < queues.count(); i++) {
            chunk.put(queues.name(i), 0, queues.name(i).length);
            chunk.put(' ');
        }
        if (showsHeaders) {
            chunk.putNumber(headers);
            chunk.put(' ');
        }
        chunk.putNumber(body);
        chunk.put('\r');
        chunk.put('\n');
        target.putBody(chunk, message.buffer(), message.bodyOffset() + message.headersLength() - headers, body);
        chunk.put('\r');
        chunk.put('\n');
    }

    private int replyLength(Message message, boolean carriesSubject) {
        int own = message.replyLength();
        return own == 0 ? 0 : replyPrefix.length + own + (carriesSubject ? 1 + message.shownLength() : 0);
    }

    private void putReply(Chunk chunk, Message message, boolean carriesSubject) {
        chunk.put(replyPrefix, 0, replyPrefix.length);
        chunk.put(message.buffer(), message.replyOffset(), message.replyLength());
        if (carriesSubject) {
            chunk.put('@');
            chunk.put(message.shownBuffer(), message.shownOffset(), message.shownLength());
        }
        chunk.put(' ');
    }

    /** The encoded length of the queue names, including the marker before them. */
    static int lengthOf(QueueNames queues) {
        int length = queues.count() > 0 ? 2 : 0;
        for (int i = 0; i < queues.count(); i++) {
            length += queues.name(i).length + 1;
        }
        return length;
    }
}
