package dev.natsbroker.broker.protocol;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A message from another server:
 *
 * <pre>
 *   [origin] [account] subject [reply] [headers-size] size                       for plain subscriptions
 *   [origin] [account] subject + reply queue ... [headers-size] size             for these queue groups, too
 *   [origin] [account] subject | queue ... [headers-size] size                   the same without a reply subject
 * </pre>
 *
 * <p>Owned by the decoder, reused for successive messages.
 */
public final class PeerMessage {
    private static final int KNOWN_QUEUES = 256;
    private static final byte[] ACK = "$JS.ACK.".getBytes(StandardCharsets.US_ASCII);
    /** An ack subject has at least nine tokens; an earlier {@code @} is part of a name. */
    private static final int ACK_DOTS = 8;

    private final Message message = new Message();
    private final QueueNames queues = new QueueNames();
    /** A cache of recent queue names, so that each is copied once. */
    private final byte[] @Nullable [] known = new byte[KNOWN_QUEUES] @Nullable [];

    /** The original subject that was carried in the message's reply subject. */
    private byte[] subject = new byte[128];

    private @Nullable Arguments arguments;
    private int originIndex;
    private int accountIndex;
    private int subjectIndex;
    private int replyIndex;
    private int queuesFrom;
    private int queuesTo;
    private int headersLength;
    private int size;

    PeerMessage() {}

    /**
     * Reads the arguments.
     *
     * @return the error for the log; null if the arguments are valid
     */
    @Nullable
    String read(Arguments line, PeerGrammar grammar, Verb verb) {
        arguments = line;
        int at = 0;
        originIndex = verb == Verb.LEAF_MESSAGE && grammar.namesOrigin() ? at++ : -1;
        accountIndex = grammar.namesAccount() ? at++ : -1;
        subjectIndex = at++;
        boolean hasHeadersSize = verb == Verb.HEADERS_MESSAGE || originIndex >= 0;
        int numbers = line.count() - (hasHeadersSize ? 2 : 1);
        int between = numbers - at;
        if (between < 0) {
            return "wrong number of arguments";
        }
        headersLength = hasHeadersSize ? line.number(numbers) : 0;
        size = line.number(line.count() - 1);
        if (size < 0 || headersLength < 0 || headersLength > size) {
            return "bad or missing size";
        }
        replyIndex = -1;
        queuesFrom = numbers;
        queuesTo = numbers;
        if (between == 1) {
            replyIndex = at;
            return null;
        }
        return between == 0 ? null : readQueues(line, at);
    }

    private @Nullable String readQueues(Arguments line, int marker) {
        byte kind = line.length(marker) == 1 ? line.buffer()[line.start(marker)] : 0;
        if (kind != '+' && kind != '|') {
            return "neither + nor | before queue groups";
        }
        boolean hasReply = kind == '+';
        replyIndex = hasReply ? marker + 1 : -1;
        queuesFrom = marker + (hasReply ? 2 : 1);
        return null;
    }

    /** The size of headers and payload. */
    public int size() {
        return size;
    }

    boolean hasReply() {
        return replyIndex >= 0;
    }

    /** Points the view at the message whose body follows {@code line}. Parts that must be contiguous are moved in place. */
    void show(ControlLine line, byte[] bytes) {
        Arguments fields = line.arguments();
        queues.clear();
        for (int i = queuesFrom; i < queuesTo; i++) {
            queues.add(known(bytes, fields.start(i), fields.length(i)));
        }
        int reply = replyIndex < 0 ? 0 : fields.start(replyIndex);
        int replyLength = replyIndex < 0 ? 0 : fields.length(replyIndex);
        int carried = carriedSubject(bytes, reply, replyLength);
        int carriedLength = carried < 0 ? 0 : keep(bytes, carried + 1, reply + replyLength);
        replyLength -= carried < 0 ? 0 : carriedLength + 1;
        if (line.isCanonical()) {
            int tail = fields.start(fields.count() - (headersLength > 0 ? 2 : 1));
            if (replyLength > 0) {
                // The reply subject moves next to the sizes, overwriting the queue names and the carried subject,
                // which were already copied.
                tail -= replyLength + 1;
                if (tail != reply) {
                    System.arraycopy(bytes, reply, bytes, tail, replyLength);
                    reply = tail;
                }
            }
            message.tail(bytes, tail, line.end() + size + 2 - tail);
        } else {
            writeTail(bytes, reply, replyLength, line.end());
        }
        message.point(bytes, fields.start(subjectIndex), fields.length(subjectIndex), reply, replyLength);
        message.body(line.end(), headersLength, size);
        if (carriedLength > 0) {
            message.shownAs(subject, 0, carriedLength);
        }
    }

    /**
     * If JetStream delivers a message under a subject other than its own, the ack reply subject carries the original subject after an
     * {@code @}. Returns the position of the {@code @}, or -1.
     */
    private static int carriedSubject(byte[] bytes, int reply, int length) {
        if (length <= ACK.length || !Subjects.equal(ACK, 0, bytes, reply, ACK.length)) {
            return -1;
        }
        int dots = 0;
        for (int i = reply; i < reply + length - 1; i++) {
            if (bytes[i] == '.') {
                dots++;
            } else if (bytes[i] == '@' && dots >= ACK_DOTS) {
                return i;
            }
        }
        return -1;
    }

    private int keep(byte[] bytes, int from, int to) {
        int length = to - from;
        if (subject.length < length) {
            subject = new byte[length * 2];
        }
        System.arraycopy(bytes, from, subject, 0, length);
        return length;
    }

    private byte[] known(byte[] bytes, int start, int length) {
        int place = Subjects.hash(bytes, start, length) & KNOWN_QUEUES - 1;
        byte[] name = known[place];
        if (name == null || name.length != length || !Subjects.equal(name, 0, bytes, start, length)) {
            name = Arrays.copyOfRange(bytes, start, start + length);
            known[place] = name;
        }
        return name;
    }

    /** Rewrites the tail of a line that has irregular blanks or no CR. */
    private void writeTail(byte[] bytes, int replyStart, int replyLength, int bodyStart) {
        byte[] numbers = ControlLines.sizes(headersLength, size);
        int reply = replyLength == 0 ? 0 : replyLength + 1;
        byte[] tail = new byte[reply + numbers.length + size + 2];
        if (reply > 0) {
            System.arraycopy(bytes, replyStart, tail, 0, replyLength);
            tail[replyLength] = ' ';
        }
        System.arraycopy(numbers, 0, tail, reply, numbers.length);
        System.arraycopy(bytes, bodyStart, tail, reply + numbers.length, size + 2);
        message.tail(tail, 0, tail.length);
    }

    /** The message itself. */
    public Message message() {
        return message;
    }

    /** The queue groups that this server must deliver to. */
    public QueueNames queues() {
        return queues;
    }

    /** Whether the line names this account. */
    public boolean isOfAccount(byte[] name) {
        return accountIndex >= 0 && isField(accountIndex, name);
    }

    /** The name of the account; null on a connection that belongs to one account. */
    public byte @Nullable [] account() {
        return accountIndex < 0 ? null : fields().copy(accountIndex);
    }

    /** Whether it comes from a leaf node. */
    public boolean hasOrigin() {
        return originIndex >= 0;
    }

    /** Whether it comes from a leaf node of the cluster {@code name}. */
    public boolean isOfOrigin(byte @Nullable [] name) {
        return originIndex >= 0 && name != null && isField(originIndex, name);
    }

    /** The cluster of the leaf node that it comes from; null if it comes from none. */
    public byte @Nullable [] origin() {
        return originIndex < 0 ? null : fields().copy(originIndex);
    }

    private boolean isField(int index, byte[] value) {
        Arguments line = fields();
        return line.length(index) == value.length
                && Subjects.equal(value, 0, line.buffer(), line.start(index), value.length);
    }

    private Arguments fields() {
        Arguments line = arguments;
        if (line == null) {
            throw new IllegalStateException("Nothing was read yet");
        }
        return line;
    }
}
