package dev.natsbroker.spring.client.wire;

import java.io.IOException;
import java.util.Arrays;
import java.util.UUID;

/**
 * Stands between jnats' writer and a socket, and replaces each envelope by its {@code PublishPack}. Only control lines are looked at; a payload is
 * skipped by its size. Owned by the writer.
 *
 * <p>It also drops what the {@code Producer} has sent before it knew of this socket. jnats keeps its outgoing queue through a reconnect, and those
 * messages would overtake the ones that were lost with the former socket. The producer sends them all again.
 *
 * <p>In a subscription, it restores the name of an {@linkplain EscapedGroups escaped queue group}.
 */
public final class OutboundFilter {
    /** Of the envelope. It never leaves the process, so that no subject that an application takes from its input can equal it. */
    public static final String PACK_SUBJECT = "_PACK." + UUID.randomUUID();
    /** Of the message by which the producer says that it knows of this socket. It is not sent either. */
    public static final String BEGIN_SUBJECT = "_BEGIN." + UUID.randomUUID();
    /** Ends the inbox of a producer, and tells its single messages from all others. */
    public static final String INBOX_MARK = UUID.randomUUID().toString().substring(0, 6);

    private static final byte[] ENVELOPE = Ascii.bytes(PACK_SUBJECT + ' ');
    private static final byte[] BEGIN = Ascii.bytes(BEGIN_SUBJECT + ' ');
    private static final byte[] MARKED_REPLY = Ascii.bytes(INBOX_MARK + ".$");
    private static final byte[] PUB = Ascii.bytes("PUB ");
    private static final byte[] HPUB = Ascii.bytes("HPUB ");
    private static final byte[] SUB = Ascii.bytes("SUB ");
    private static final int LINE_END = 2;
    private static final int NO_PUBLISH = -1;

    /** Up to this size, a copy costs less than a further write. */
    private static final int GATHERED_MAX = 32 * 1024;

    /** The socket. */
    public interface Sink {
        void write(byte[] bytes, int length) throws IOException;
    }

    private final Sink sink;
    private byte[] kept = {};
    private int keptLength;
    private boolean hasBegun;
    /** The beginning of an operation whose rest comes with the next write. No known version of jnats leaves one. */
    private byte[] incomplete = {};

    public OutboundFilter(Sink sink) {
        this.sink = sink;
    }

    public void write(byte[] bytes, int length) throws IOException {
        if (incomplete.length == 0) {
            filter(bytes, length);
            return;
        }
        byte[] joined = Arrays.copyOf(incomplete, incomplete.length + length);
        System.arraycopy(bytes, 0, joined, incomplete.length, length);
        incomplete = new byte[0];
        filter(joined, joined.length);
    }

    private void filter(byte[] bytes, int length) throws IOException {
        keptLength = 0;
        int keepFrom = 0;
        int at = 0;
        while (at < length) {
            int lineEnd = lineEnd(bytes, at, length);
            int subject = lineEnd < length ? subjectOfPublish(bytes, at, lineEnd) : NO_PUBLISH;
            int next = lineEnd
                    + LINE_END
                    + (subject == NO_PUBLISH ? 0 : number(bytes, tokenStart(bytes, lineEnd)) + LINE_END);
            if (next > length) {
                incomplete = Arrays.copyOfRange(bytes, at, length);
                break;
            }
            boolean isEnvelope = subject != NO_PUBLISH && Ascii.startsWith(bytes, subject, lineEnd, ENVELOPE);
            if (isEnvelope || (subject != NO_PUBLISH && isDropped(bytes, subject, lineEnd))) {
                keep(bytes, keepFrom, at);
                keepFrom = next;
            }
            if (isEnvelope && hasBegun) {
                // From the end, because an agent that instruments jnats may have added headers.
                QueuedPacks.write(bytes, next - LINE_END - QueuedPacks.REFERENCE_LENGTH, this::writePack);
            }
            if (subject == NO_PUBLISH && Ascii.startsWith(bytes, at, lineEnd, SUB)) {
                keepFrom = restoreGroup(bytes, keepFrom, lineEnd);
            }
            at = next;
        }
        writeRest(bytes, keepFrom, at);
    }

    /** Returns where the bytes begin that have not been kept yet. */
    private int restoreGroup(byte[] bytes, int keepFrom, int lineEnd) {
        int end = tokenStart(bytes, lineEnd) - 1;
        int start = tokenStart(bytes, end);
        byte[] group = EscapedGroups.restore(bytes, start, end);
        if (group == null) {
            return keepFrom;
        }
        keep(bytes, keepFrom, start);
        keep(group, 0, group.length);
        return end;
    }

    private static int subjectOfPublish(byte[] bytes, int at, int lineEnd) {
        if (Ascii.startsWith(bytes, at, lineEnd, HPUB)) {
            return at + HPUB.length;
        }
        return Ascii.startsWith(bytes, at, lineEnd, PUB) ? at + PUB.length : NO_PUBLISH;
    }

    private void writeRest(byte[] bytes, int from, int to) throws IOException {
        if (from == 0) {
            sink.write(bytes, to);
        } else {
            keep(bytes, from, to);
            writeKept();
        }
    }

    private void writePack(byte[] pack, int length) throws IOException {
        if (keptLength + length <= GATHERED_MAX) {
            keep(pack, 0, length);
        } else {
            writeKept();
            sink.write(pack, length);
        }
    }

    private void writeKept() throws IOException {
        if (keptLength > 0) {
            sink.write(kept, keptLength);
            keptLength = 0;
        }
    }

    private boolean isDropped(byte[] bytes, int subject, int lineEnd) {
        if (Ascii.startsWith(bytes, subject, lineEnd, BEGIN)) {
            hasBegun = true;
            return true;
        }
        return !hasBegun && hasMarkedReply(bytes, subject, lineEnd);
    }

    private static boolean hasMarkedReply(byte[] bytes, int subject, int lineEnd) {
        int at = subject;
        while (at < lineEnd && bytes[at] != ' ') {
            at++;
        }
        while (at < lineEnd && (bytes[at] != MARKED_REPLY[0] || !Ascii.startsWith(bytes, at, lineEnd, MARKED_REPLY))) {
            at++;
        }
        return at < lineEnd;
    }

    private void keep(byte[] bytes, int from, int to) {
        if (kept.length < keptLength + to - from) {
            kept = Arrays.copyOf(kept, Math.max(2 * kept.length, keptLength + to - from));
        }
        System.arraycopy(bytes, from, kept, keptLength, to - from);
        keptLength += to - from;
    }

    private static int lineEnd(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to && bytes[at] != '\r') {
            at++;
        }
        return at;
    }

    private static int tokenStart(byte[] bytes, int end) {
        int at = end;
        while (bytes[at - 1] != ' ') {
            at--;
        }
        return at;
    }

    private static int number(byte[] bytes, int from) {
        int value = 0;
        for (int at = from; bytes[at] >= '0' && bytes[at] <= '9'; at++) {
            value = 10 * value + bytes[at] - '0';
        }
        return value;
    }
}
