package dev.natsbroker.broker.protocol;

/**
 * Frames operations in the bytes of a read, in place and in one pass; a subclass for each connection kind interprets them.
 *
 * <p>One decoder serves all connections of an event loop and is owned by its thread; a connection's state between reads is in its
 * {@link DecoderState}. An operation that is complete in the read buffer causes no allocation.
 *
 * @param <O> receives the operations
 */
public abstract class OperationDecoder<O extends ConnectionOperations> {
    /** The operation continues after the last byte read. */
    static final int INCOMPLETE = -1;
    /** The connection is closing; nothing after this operation is decoded. */
    static final int STOP = -2;

    private final SpareFrame spare = new SpareFrame();

    /** The total length of the operation that {@link #decodeOperation} found incomplete, or 0 if unknown. */
    private int incompleteLength;
    /** How many bytes of an incomplete operation must be buffered; padding after PING is not. */
    private int incompleteKept;

    OperationDecoder() {}

    /**
     * Decodes {@code bytes[from, to)}, the next bytes of a connection.
     *
     * @return how many bytes were consumed; fewer than given only if the connection stopped decoding
     */
    public final int decode(O connection, DecoderState state, byte[] bytes, int from, int to) {
        return decode(connection, state, bytes, from, to, false);
    }

    /**
     * Decodes the next bytes of a connection for a caller that may have more bytes available.
     *
     * @param hasMore whether more are available; a truncated last operation is then left unconsumed instead of being buffered
     */
    public final int decode(O connection, DecoderState state, byte[] bytes, int from, int to, boolean hasMore) {
        int position = state.isEmpty() ? from : completeKept(connection, state, bytes, from, to);
        while (position < to && connection.isDecoding()) {
            int next = nextOperation(connection, bytes, position, to);
            if (next == STOP) {
                return to - from;
            }
            if (next == INCOMPLETE) {
                if (hasMore && position > from) {
                    break;
                }
                state.frameLength(incompleteLength);
                state.append(bytes, position, Math.min(to - position, incompleteKept), spare);
                return to - from;
            }
            position = next;
        }
        return position - from;
    }

    /** Appends bytes to a buffered operation until it is complete. Returns the position after it, or {@code to}. */
    private int completeKept(O connection, DecoderState state, byte[] bytes, int from, int to) {
        int position = from;
        while (position < to && connection.isDecoding()) {
            int take = state.frameLength() > 0
                    ? Math.min(state.frameLength() - state.length(), to - position)
                    : ControlLine.lengthThroughLineEnd(bytes, position, to);
            state.append(bytes, position, take, spare);
            position += take;
            if (state.length() < state.frameLength() - 1) {
                break; // the operation is already checked one byte before its end, because that byte must be a CR
            }
            byte[] kept = state.bytes();
            int next = nextOperation(connection, kept, 0, state.length());
            if (next != INCOMPLETE) {
                spare.giveBack(kept);
                state.clear();
                return next == STOP ? to : position;
            }
            state.frameLength(incompleteLength);
            state.truncate(incompleteKept);
        }
        return position;
    }

    private int nextOperation(O connection, byte[] bytes, int at, int to) {
        incompleteLength = 0;
        incompleteKept = Integer.MAX_VALUE;
        return decodeOperation(connection, bytes, at, to);
    }

    /** Decodes the operation at {@code at}; returns the position after it, {@link #INCOMPLETE} or {@link #STOP}. */
    abstract int decodeOperation(O connection, byte[] bytes, int at, int to);

    /** PING, PONG and +OK: whatever follows the letters is ignored up to the line end. */
    final int decodePlain(O connection, Verb verb, byte[] bytes, int at, int to) {
        if (!verb.matches(bytes, at, to)) {
            return violation(connection, ProtocolError.UNKNOWN_OPERATION);
        }
        int end = ControlLine.indexOfLineEnd(bytes, at, to);
        if (end < 0) {
            incompleteKept = verb.length();
            return INCOMPLETE;
        }
        switch (verb) {
            case PING -> connection.onPing();
            case PONG -> connection.onPong();
            default -> {} // +OK needs no response
        }
        return end + 1;
    }

    /** -ERR is like CONNECT and INFO, but a blank must follow it. */
    final int decodeError(O connection, byte[] bytes, int at, int to) {
        int blank = at + Verb.ERR.length();
        if (blank < to && !ControlLine.isBlank(bytes[blank])) {
            return violation(connection, ProtocolError.UNKNOWN_OPERATION);
        }
        return decodeRest(connection, Verb.ERR, bytes, at, to);
    }

    /** CONNECT, INFO and -ERR: the rest of the line is one argument. */
    final int decodeRest(O connection, Verb verb, byte[] bytes, int at, int to) {
        if (!verb.matches(bytes, at, to)) {
            return violation(connection, ProtocolError.UNKNOWN_OPERATION);
        }
        int start = Math.min(at + verb.length(), to);
        while (start < to && ControlLine.isBlank(bytes[start])) {
            start++;
        }
        int end = ControlLine.indexOfLineEnd(bytes, start, to);
        int argumentsEnd = ControlLine.withoutReturn(bytes, start, end < 0 ? to : end);
        if (argumentsEnd - start > (verb == Verb.CONNECT ? connection.maxConnectLine() : connection.maxControlLine())) {
            return violation(connection, ProtocolError.MAX_CONTROL_LINE);
        }
        if (end < 0) {
            keepNoBlanks(verb, start == to);
            return INCOMPLETE;
        }
        switch (verb) {
            case CONNECT -> connection.onConnect(bytes, start, argumentsEnd - start);
            case INFO -> connection.onInfo(bytes, start, argumentsEnd - start);
            default -> connection.onError(bytes, start, argumentsEnd - start);
        }
        return end + 1;
    }

    /**
     * Splits the arguments of {@code verb}, which a blank must follow, into {@code line}.
     *
     * @return 0 if the line is complete, otherwise {@link #INCOMPLETE} or {@link #STOP}
     */
    final int scanArguments(O connection, Verb verb, ControlLine line, byte[] bytes, int at, int to) {
        if (!verb.matches(bytes, at, to)) {
            return violation(connection, ProtocolError.UNKNOWN_OPERATION);
        }
        int start = at + verb.length();
        if (start >= to) {
            return INCOMPLETE;
        }
        if (!ControlLine.isBlank(bytes[start])) {
            return violation(connection, ProtocolError.UNKNOWN_OPERATION);
        }
        boolean whole = line.scan(bytes, start, to);
        if (line.argumentsLength() > connection.maxControlLine()) {
            return violation(connection, ProtocolError.MAX_CONTROL_LINE);
        }
        if (!whole) {
            keepNoBlanks(verb, line.arguments().count() == 0);
            return INCOMPLETE;
        }
        return 0;
    }

    /** Blanks before the first argument do not count toward the line limit, so they must not be buffered either. */
    private void keepNoBlanks(Verb verb, boolean onlyBlanks) {
        if (onlyBlanks) {
            incompleteKept = verb.length() + 1;
        }
    }

    /**
     * Looks for the end of a message whose control line was read.
     *
     * @param at where the operation starts
     * @param payloadEnd where headers and payload end
     * @return the position after the message, {@link #INCOMPLETE} or {@link #STOP}
     */
    final int messageEnd(O connection, byte[] bytes, int at, int payloadEnd, int to) {
        if (payloadEnd + 2 > to) {
            if (payloadEnd < to && bytes[payloadEnd] != '\r') {
                return violation(connection, ProtocolError.UNKNOWN_OPERATION);
            }
            incompleteLength = payloadEnd + 2 - at;
            return INCOMPLETE;
        }
        if (bytes[payloadEnd] != '\r' || bytes[payloadEnd + 1] != '\n') {
            return violation(connection, ProtocolError.UNKNOWN_OPERATION);
        }
        return payloadEnd + 2;
    }

    static int violation(ConnectionOperations connection, ProtocolError error) {
        connection.onViolation(error);
        return STOP;
    }

    static int malformed(ConnectionOperations connection, String problem) {
        connection.onMalformed(problem);
        return STOP;
    }
}
