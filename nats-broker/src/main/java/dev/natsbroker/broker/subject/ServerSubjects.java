package dev.natsbroker.broker.subject;

import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Recognizes the subjects that have a meaning to servers. Allocates nothing, and rules out most others by their first byte. */
public final class ServerSubjects {
    private static final byte[] JETSTREAM = ascii("$JS.");
    private static final byte[] BROKER = ascii("$BROKER.");
    private static final byte[] API = ascii("API.");
    private static final byte[] CONSUMER = ascii("CONSUMER.");
    private static final byte[] NEXT = ascii("CONSUMER.MSG.NEXT.");
    private static final byte[] ACK = ascii("$JS.ACK.");
    private static final byte[] FLOW_CONTROL = ascii("$JS.FC.");
    private static final byte[] SERVICE_REPLY = ascii("_R_.");
    private static final byte[] GATEWAY_REPLY = ascii("_GR_.");
    private static final int GATEWAY_PREFIX_LENGTH = "_GR_.cccccc.ssssss.".length();

    private static final byte[][] COMMANDS = allOf("$JS.ACK.", "$JS.FC.", "$SYS.REQ.", RoutedSubjects.PREFIX);
    private static final byte[][] SERVICES = allOf("$JS.", "$BROKER.", "$SYS.");
    private static final byte[][] STORES = allOf("$KV.", "$O.", "$MQTT.");
    private static final byte[][] DETOURS = allOf("_GR_.", "_R_.");
    private static final byte[][] REPLIES =
            allOf("$JS.ACK.", "$JS.FC.", "$JS.SNAPSHOT.ACK.", "$SYS._INBOX", "$MQTT.JSA.");
    private static final byte[][] CONFIGURING = allOf(
            "STREAM.CREATE.",
            "STREAM.UPDATE.",
            "STREAM.RESTORE.",
            "STREAM.SNAPSHOT.",
            "CONSUMER.CREATE.",
            "CONSUMER.DURABLE.");

    private static final byte[][] PLACING = allOf("$JS.API.STREAM.CREATE.", "$JS.API.STREAM.RESTORE.");

    private ServerSubjects() {}

    /** Whether a server takes a message on this subject for a request or an acknowledgement, in any domain, and also behind a gateway. */
    public static boolean isApi(byte[] b, int off, int len) {
        if (len < 2 || (b[off] != '$' && (b[off] != '_' || b[off + 1] != 'G'))) {
            return false;
        }
        int end = off + len;
        int start = behindGateway(b, off, end);
        int endpoint = endpoint(b, start, end);
        // The prefix of a domain also leads to its buckets, whose subjects begin with $.
        return startsWithAny(b, start, end, COMMANDS) || (endpoint >= 0 && endpoint < end && b[endpoint] != '$');
    }

    /** @see #isApi(byte[], int, int) */
    public static boolean isApi(String subject) {
        byte[] bytes = Subjects.bytes(subject);
        return isApi(bytes, 0, bytes.length);
    }

    /** Whether it is a request to the JetStream API about a consumer. */
    public static boolean isConsumerRequest(byte[] b, int off, int len) {
        int endpoint = endpoint(b, off, off + len);
        return endpoint >= 0
                && startsWith(b, endpoint, off + len, CONSUMER)
                && !startsWithAny(b, off, off + len, COMMANDS);
    }

    /** Whether it asks a pull consumer for messages. */
    public static boolean isPull(byte[] b, int off, int len) {
        int endpoint = len > 0 && b[off] == '$' ? endpoint(b, off, off + len) : -1;
        return endpoint >= 0 && startsWith(b, endpoint, off + len, NEXT);
    }

    /** Whether it is a request to the JetStream API whose body can name a subject that the server publishes to. */
    public static boolean namesSubjects(byte[] b, int off, int len) {
        int endpoint = len > 0 && b[off] == '$' ? endpoint(b, off, off + len) : -1;
        return endpoint >= 0 && startsWithAny(b, endpoint, off + len, CONFIGURING);
    }

    /** Whether it is a request for a new stream in this server's own domain. */
    public static boolean placesStream(byte[] b, int off, int len) {
        return len > 0 && b[off] == '$' && startsWithAny(b, off, off + len, PLACING);
    }

    /** Whether it can be the reply subject of a consumer's flow control request, as that arrives from any account or cluster. */
    public static boolean isFlowControl(byte[] b, int off, int len) {
        int start = behindGateway(b, off, off + len);
        return startsWith(b, start, off + len, FLOW_CONTROL) || startsWith(b, start, off + len, SERVICE_REPLY);
    }

    /** Whether it acknowledges a delivery. */
    public static boolean isAck(byte[] b, int off, int len) {
        return startsWith(b, off, off + len, ACK);
    }

    /** Whether it has the prefix of a response to a request from another account. */
    public static boolean isServiceReply(byte[] b, int off, int len) {
        return startsWith(b, off, off + len, SERVICE_REPLY);
    }

    /** Whether it is the deliver subject of a mirror or source, which has any prefix, and ends with {@code M} or {@code S} and one more token. */
    public static boolean isInboxOfStream(byte[] b, int off, int len) {
        int dot = off + len - 1;
        while (dot > off && b[dot] != '.') {
            dot--;
        }
        return dot - 2 > off && b[dot - 2] == '.' && (b[dot - 1] == 'M' || b[dot - 1] == 'S');
    }

    /** Whether it is below a prefix of the servers' services. */
    public static boolean isOfService(byte[] b, int off, int len) {
        return len > 0 && b[off] == '$' && startsWithAny(b, off, off + len, SERVICES);
    }

    /** Whether it is below a prefix of the servers' services, of buckets or of MQTT. */
    public static boolean isOwn(byte[] b, int off, int len) {
        return isOfService(b, off, len) || (isOfStore(b, off, len) && b[off] == '$');
    }

    /** Whether it is one of their {@linkplain #isOwn own} on which servers await responses. */
    public static boolean isOwnReply(byte[] b, int off, int len) {
        return startsWithAny(b, off, off + len, REPLIES);
    }

    /** Whether it is below a prefix of buckets or of MQTT, or below one that servers replace, so that it can stand for any subject. */
    public static boolean isOfStore(byte[] b, int off, int len) {
        return len > 0
                && (b[off] == '$' || b[off] == '_')
                && (startsWithAny(b, off, off + len, STORES) || startsWithAny(b, off, off + len, DETOURS));
    }

    private static int behindGateway(byte[] b, int start, int end) {
        int at = start;
        while (end - at > GATEWAY_PREFIX_LENGTH && startsWith(b, at, end, GATEWAY_REPLY)) {
            at += GATEWAY_PREFIX_LENGTH;
        }
        return at;
    }

    /** Where the subject goes on after {@code $JS.API.}, {@code $JS.<domain>.API.} or their like below {@code $BROKER}; otherwise -1. */
    private static int endpoint(byte[] b, int start, int end) {
        if (!startsWith(b, start, end, JETSTREAM) && !startsWith(b, start, end, BROKER)) {
            return -1;
        }
        int second = Subjects.tokenEnd(b, start, end) + 1;
        int third = Subjects.tokenEnd(b, second, end) + 1;
        if (startsWith(b, third, end, API)) {
            return third + API.length;
        }
        return startsWith(b, second, end, API) ? third : -1;
    }

    private static boolean startsWithAny(byte[] b, int start, int end, byte[][] prefixes) {
        for (byte[] prefix : prefixes) {
            if (startsWith(b, start, end, prefix)) {
                return true;
            }
        }
        return false;
    }

    private static boolean startsWith(byte[] b, int start, int end, byte[] prefix) {
        return end - start >= prefix.length && Subjects.equal(prefix, 0, b, start, prefix.length);
    }

    private static byte[][] allOf(String... prefixes) {
        return Stream.of(prefixes).map(ServerSubjects::ascii).toArray(byte[][]::new);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
