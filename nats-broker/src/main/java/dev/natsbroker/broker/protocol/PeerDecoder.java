package dev.natsbroker.broker.protocol;

import dev.natsbroker.broker.message.PackFormat;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.subject.Subjects;

/** Decodes the operations that servers send to each other over routes, gateways and leaf node connections. */
public final class PeerDecoder extends OperationDecoder<PeerOperations> {
    /** A message may name many queue groups; only the line length limits their number. */
    private static final int ARGUMENTS_MAX = 1 << 16;

    private final ControlLine line = new ControlLine(ARGUMENTS_MAX);
    private final PeerMessage message = new PeerMessage();

    /** The queue names of the current message. */
    public QueueNames queues() {
        return message.queues();
    }

    @Override
    int decodeOperation(PeerOperations peer, byte[] bytes, int at, int to) {
        int first = bytes[at] | 0x20;
        if (peer.connectRequired() && bytes[at] == '-') {
            peer.onHandshakeAbandoned();
            return STOP;
        }
        if (peer.connectRequired() && first != 'c' && !(first == 'i' && peer.allowsInfoFirst())) {
            return violation(peer, ProtocolError.AUTHORIZATION_VIOLATION);
        }
        return switch (first) {
            case 'r' -> decodeSecond(peer, Verb.ROUTED_MESSAGE, Verb.INTEREST, Verb.NO_INTEREST, bytes, at, to);
            case 'l' -> decodeSecond(peer, Verb.LEAF_MESSAGE, Verb.LEAF_INTEREST, Verb.NO_LEAF_INTEREST, bytes, at, to);
            case 'h' -> decodeMessage(peer, Verb.HEADERS_MESSAGE, bytes, at, to);
            case 'a' -> decodeAccountInterest(peer, bytes, at, to);
            case 'p' -> decodeP(peer, bytes, at, to);
            case 'c' -> decodeRest(peer, Verb.CONNECT, bytes, at, to);
            case 'i' -> decodeRest(peer, Verb.INFO, bytes, at, to);
            case '-' -> decodeError(peer, bytes, at, to);
            case '+' -> decodePlain(peer, Verb.OK, bytes, at, to);
            default -> violation(peer, ProtocolError.UNKNOWN_OPERATION);
        };
    }

    private int decodeP(PeerOperations peer, byte[] bytes, int at, int to) {
        if (at + 1 == to) {
            return INCOMPLETE;
        }
        Verb verb = (bytes[at + 1] | 0x20) == 'i' ? Verb.PING : Verb.PONG;
        return decodePlain(peer, verb, bytes, at, to);
    }

    /** The letter M stands for a message, S for interest, whose sign is the third byte. */
    private int decodeSecond(
            PeerOperations peer, Verb messageVerb, Verb begins, Verb ends, byte[] bytes, int at, int to) {
        if (at + 2 >= to) {
            return at + 1 < to && (bytes[at + 1] | 0x20) != 'm' && (bytes[at + 1] | 0x20) != 's'
                    ? violation(peer, ProtocolError.UNKNOWN_OPERATION)
                    : INCOMPLETE;
        }
        if ((bytes[at + 1] | 0x20) == 'm') {
            return decodeMessage(peer, messageVerb, bytes, at, to);
        }
        return decodeInterest(peer, bytes[at + 2] == '-' ? ends : begins, bytes, at, to);
    }

    private int decodeInterest(PeerOperations peer, Verb verb, byte[] bytes, int at, int to) {
        int problem = scanArguments(peer, verb, line, bytes, at, to);
        if (problem != 0) {
            return problem;
        }
        boolean isOfLeaf = verb == Verb.LEAF_INTEREST || verb == Verb.NO_LEAF_INTEREST;
        boolean begins = verb == Verb.INTEREST || verb == Verb.LEAF_INTEREST;
        PeerInterest interest = PeerInterest.read(line.arguments(), peer, isOfLeaf, begins);
        if (interest == null) {
            return malformed(peer, "wrong arguments of " + verb.text());
        }
        if (begins) {
            peer.onInterest(interest);
        } else {
            peer.onInterestEnded(interest);
        }
        return line.end();
    }

    private int decodeAccountInterest(PeerOperations peer, byte[] bytes, int at, int to) {
        if (at + 1 == to) {
            return INCOMPLETE;
        }
        Verb verb = bytes[at + 1] == '-' ? Verb.NO_ACCOUNT_INTEREST : Verb.ACCOUNT_INTEREST;
        int problem = scanArguments(peer, verb, line, bytes, at, to);
        if (problem != 0) {
            return problem;
        }
        if (line.arguments().count() != 1) {
            return malformed(peer, "wrong arguments of " + verb.text());
        }
        peer.onAccountInterest(line.arguments().copy(0), verb == Verb.ACCOUNT_INTEREST);
        return line.end();
    }

    private int decodeMessage(PeerOperations peer, Verb verb, byte[] bytes, int at, int to) {
        int problem = scanArguments(peer, verb, line, bytes, at, to);
        if (problem != 0) {
            return problem;
        }
        String wrong = message.read(line.arguments(), peer.grammar(), verb);
        if (wrong != null) {
            return malformed(peer, verb.text() + ": " + wrong);
        }
        if (message.size() > peer.maxPayload()) {
            return violation(peer, ProtocolError.MAX_PAYLOAD);
        }
        int next = messageEnd(peer, bytes, at, line.end() + message.size(), to);
        return next < 0 ? next : passBurst(peer, bytes, at, next - at, to);
    }

    /**
     * Dispatches the message of {@code length} bytes at {@code first}, and those that repeat its control line: comparing a line is cheaper
     * than parsing it. Returns the position after them.
     */
    private int passBurst(PeerOperations peer, byte[] bytes, int first, int length, int to) {
        int lineLength = line.end() - first;
        int end = first + length;
        while (true) {
            message.show(line, bytes);
            if (PackFormat.isPack(message.message())) {
                peer.onPack(message);
            } else {
                peer.onMessage(message);
            }
            boolean isRepeated = !message.hasReply() // dispatching a message rearranges its line
                    && to - end >= length
                    && Subjects.equal(bytes, first, bytes, end, lineLength)
                    && bytes[end + length - 2] == '\r'
                    && bytes[end + length - 1] == '\n';
            if (!isRepeated || !peer.isDecoding()) {
                return end;
            }
            line.move(length);
            end += length;
        }
    }
}
