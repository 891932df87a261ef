package dev.natsbroker.broker.protocol;

/**
 * Decodes the operations of the client protocol.
 *
 * <p>Grammar: <a href="https://docs.nats.io/reference/reference-protocols/nats-protocol">NATS client protocol</a>.
 */
public final class ClientDecoder extends OperationDecoder<ClientOperations> {
    private final ControlLine line = new ControlLine(Arguments.CLIENT_MAX);
    private final CommonPublish common = new CommonPublish();
    private final PublishDecoder publish = new PublishDecoder();

    @Override
    int decodeOperation(ClientOperations client, byte[] bytes, int at, int to) {
        int first = bytes[at] | 0x20;
        if (client.connectRequired() && first != 'c') {
            client.onMissingConnect();
            return at;
        }
        if (first == 'p') {
            int next = common.decode(bytes, at, to, client.maxControlLine(), client.maxPayload());
            if (next != CommonPublish.NOT_COMMON) {
                return publishBurst(client, bytes, next, to);
            }
        }
        return switch (first) {
            case 'p' -> decodeP(client, bytes, at, to);
            case 'h' -> decodeArguments(client, Verb.HPUB, bytes, at, to);
            case 's' -> decodeArguments(client, Verb.SUB, bytes, at, to);
            case 'u' -> decodeArguments(client, Verb.UNSUB, bytes, at, to);
            case 'c' -> decodeRest(client, Verb.CONNECT, bytes, at, to);
            case 'i' -> decodeRest(client, Verb.INFO, bytes, at, to);
            case '-' -> decodeError(client, bytes, at, to);
            case '+' -> decodePlain(client, Verb.OK, bytes, at, to);
            default -> violation(client, ProtocolError.UNKNOWN_OPERATION);
        };
    }

    /** Lets go of the last message's sender, so that a closed connection does not stay reachable. Called between two reads. */
    public void forgetSender() {
        common.message().origin(null);
        publish.forgetSender();
    }

    /** Publishes the common message that ends at {@code firstEnd}, and those that repeat its control line. */
    private int publishBurst(ClientOperations client, byte[] bytes, int firstEnd, int to) {
        int end;
        int next = firstEnd;
        do {
            end = next;
            client.onPublish(common.message());
            next = common.decodeRepeated(bytes, end, to);
        } while (next != CommonPublish.NOT_COMMON && client.isDecoding());
        return end;
    }

    private int decodeP(ClientOperations client, byte[] bytes, int at, int to) {
        if (at + 1 == to) {
            return INCOMPLETE;
        }
        return switch (bytes[at + 1] | 0x20) {
            case 'u' -> decodeArguments(client, Verb.PUB, bytes, at, to);
            case 'i' -> decodePlain(client, Verb.PING, bytes, at, to);
            case 'o' -> decodePlain(client, Verb.PONG, bytes, at, to);
            default -> violation(client, ProtocolError.UNKNOWN_OPERATION);
        };
    }

    /** PUB, HPUB, SUB and UNSUB: a blank must follow the verb, then come the arguments. */
    private int decodeArguments(ClientOperations client, Verb verb, byte[] bytes, int at, int to) {
        int problem = scanArguments(client, verb, line, bytes, at, to);
        if (problem != 0) {
            return problem;
        }
        return switch (verb) {
            case SUB -> subscribe(client);
            case UNSUB -> unsubscribe(client);
            default -> publish(client, verb, bytes, at, to);
        };
    }

    private int subscribe(ClientOperations client) {
        int count = line.arguments().count();
        if (count != 2 && count != 3) {
            return malformed(client, "processSub Parse Error: wrong number of arguments");
        }
        client.onSubscribe(line.arguments());
        return line.end();
    }

    private int unsubscribe(ClientOperations client) {
        int count = line.arguments().count();
        if (count != 1 && count != 2) {
            return malformed(client, "processUnsub Parse Error: wrong number of arguments");
        }
        client.onUnsubscribe(line.arguments());
        return line.end();
    }

    private int publish(ClientOperations client, Verb verb, byte[] bytes, int at, int to) {
        if (verb == Verb.HPUB && !client.headersSupported()) {
            return malformed(client, "message headers not supported");
        }
        String problem = verb == Verb.HPUB ? publish.readWithHeaders(line) : publish.read(line);
        if (problem != null) {
            return malformed(client, problem);
        }
        if (publish.size() > client.maxPayload()) {
            return violation(client, ProtocolError.MAX_PAYLOAD);
        }
        int next = messageEnd(client, bytes, at, line.end() + publish.size(), to);
        if (next >= 0) {
            client.onPublish(publish.message(line, bytes));
        }
        return next;
    }
}
