package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.message.Digits;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Parses the reply subject of a fast batch: {@code <prefix>.<id>.<flow>.<ok|fail>.<sequence>.<operation>.$FI}. Reused; owned by the
 * lane.
 */
final class FastBatchReply {
    private static final int SUFFIX = 4;
    private static final int START = 0;
    private static final int APPEND = 1;
    private static final int COMMIT = 2;
    private static final int COMMIT_BEFORE = 3;
    private static final int PING = 4;
    private static final int FLOW_DEFAULT = 10;
    private static final int FLOW_MAX = 65_535;
    private static final byte[] GAP_OK = "ok".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] GAP_FAIL = "fail".getBytes(StandardCharsets.US_ASCII);

    /** No number, or the highest unsigned one, which has no successor. */
    private static final long INVALID = -1;

    private byte[] bytes = {};
    private int start;
    private int tokenStart;
    private int tokenEnd;
    private byte[] idBytes = {};
    private String id = "";
    private int flow;
    private boolean gapOk;
    private long sequence;
    private int operation;

    /** Reads the subject; returns whether it is well-formed. */
    boolean parse(byte[] reply, int offset, int length) {
        bytes = reply;
        start = offset;
        tokenStart = offset + length - SUFFIX + 1;
        return previous()
                && operation()
                && previous()
                && sequence()
                && previous()
                && mode()
                && previous()
                && flow()
                && previous()
                && identity();
    }

    /** Moves to the token before the current one. */
    private boolean previous() {
        tokenEnd = tokenStart - 1;
        int at = tokenEnd - 1;
        while (at >= start && bytes[at] != '.') {
            at--;
        }
        tokenStart = at + 1;
        return at >= start;
    }

    private boolean operation() {
        operation = (int) Digits.parse(bytes, tokenStart, tokenEnd - tokenStart);
        return operation >= START && operation <= PING;
    }

    private boolean sequence() {
        sequence = Digits.parse(bytes, tokenStart, tokenEnd - tokenStart);
        if (sequence == INVALID) {
            sequence = largeNumber();
        }
        return sequence != 0
                && sequence != INVALID
                && !(sequence == 1 && operation == COMMIT_BEFORE)
                && !(sequence != 1 && operation == START)
                && !(sequence == 1 && operation == APPEND);
    }

    private long largeNumber() {
        String token = new String(bytes, tokenStart, tokenEnd - tokenStart, StandardCharsets.US_ASCII);
        try {
            return token.startsWith("+") ? INVALID : Long.parseUnsignedLong(token);
        } catch (NumberFormatException e) {
            return INVALID;
        }
    }

    private boolean mode() {
        gapOk = isToken(GAP_OK);
        return gapOk || isToken(GAP_FAIL);
    }

    private boolean isToken(byte[] text) {
        return Arrays.equals(bytes, tokenStart, tokenEnd, text, 0, text.length);
    }

    private boolean flow() {
        long wanted = Digits.parse(bytes, tokenStart, tokenEnd - tokenStart);
        flow = wanted <= 0 ? FLOW_DEFAULT : (int) Math.min(wanted, FLOW_MAX);
        return true;
    }

    private boolean identity() {
        if (!isToken(idBytes)) { // the messages of a batch come in runs, and share one string
            idBytes = Arrays.copyOfRange(bytes, tokenStart, tokenEnd);
            id = new String(idBytes, StandardCharsets.UTF_8);
        }
        return true;
    }

    int idLength() {
        return idBytes.length;
    }

    String id() {
        return id;
    }

    /** How many messages the client would send between two acknowledgements. */
    int flowMax() {
        return flow;
    }

    /** Whether the batch continues after lost messages. */
    boolean isGapOk() {
        return gapOk;
    }

    /** The message's sequence in its batch, unsigned. */
    long number() {
        return sequence;
    }

    boolean isPing() {
        return operation == PING;
    }

    boolean commits() {
        return operation == COMMIT || operation == COMMIT_BEFORE;
    }

    /** Whether the batch ends before this message, which is not stored. */
    boolean commitsBefore() {
        return operation == COMMIT_BEFORE;
    }
}
