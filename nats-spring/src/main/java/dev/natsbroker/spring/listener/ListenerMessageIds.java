package dev.natsbroker.spring.listener;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsJetStreamMetaData;
import io.nats.client.support.NatsJetStreamConstants;
import java.time.ZonedDateTime;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.DigestUtils;

/**
 * The message ids of what listeners derive from a stream's message. A stream that is made again repeats its sequences, so a position also has
 * the time at which the message was stored. Unlike the stream's creation time, that comes with each delivery, and so is never outdated.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ListenerMessageIds {
    /** By this prefix a redrive recognizes the dead letter of a client. */
    private static final String DEAD_LETTER = "dead-letter.";

    private static final String SOURCE_TIME = "Nats-Result-Source-Time";
    private static final Pattern RESULT = Pattern.compile("[^.]+\\.[^.]+\\.\\d+@\\d+\\.\\d+");
    private static final Pattern RESULT_BY_SEQUENCE = Pattern.compile("[^.]+\\.[^.]+\\.\\d+\\.\\d+");

    private ListenerMessageIds() {}

    /** The sequence and the nanoseconds since 1970, as in {@code 17@1767225600000000000}. */
    public static String position(long sequence, ZonedDateTime storedAt) {
        return sequence + "@" + nanosOf(storedAt);
    }

    private static long nanosOf(ZonedDateTime time) {
        return time.toEpochSecond() * 1_000_000_000L + time.getNano();
    }

    /** The position of a delivered message. */
    public static String position(NatsJetStreamMetaData source) {
        return position(source.streamSequence(), source.timestamp());
    }

    /** The id of a result for the {@code @SendTo} subject with the index {@code target}. */
    public static String ofResult(NatsJetStreamMetaData source, int target) {
        return source.getStream() + "." + source.getConsumer() + "." + position(source) + "." + target;
    }

    /** The id of that result if its consumer is not marked for ids by position. */
    public static String ofResultBySequence(NatsJetStreamMetaData source, int target) {
        return source.getStream() + "." + source.getConsumer() + "." + source.streamSequence() + "." + target;
    }

    /** The id of a dead letter. */
    public static String ofDeadLetter(String stream, String consumer, String position) {
        return DEAD_LETTER + stream + "." + consumer + "." + position;
    }

    /** Adds what the id {@link #ofResultBySequence} lacks to a result's headers. */
    public static void addSourceTime(NatsJetStreamMetaData source, Headers result) {
        result.put(SOURCE_TIME, Long.toString(nanosOf(source.timestamp())));
    }

    /** Whether the headers of a result show that it comes from another message. */
    public static boolean hasOtherSource(@Nullable Headers result, NatsJetStreamMetaData source) {
        String time = result == null ? null : result.getFirst(SOURCE_TIME);
        return time != null && !time.equals(Long.toString(nanosOf(source.timestamp())));
    }

    /**
     * The id of a message, made unique if a stream that is made again would repeat it; null if it has none. An id of that form without a time
     * is from release 0.3.0, or an application's own, and only the payload tells a repeat from a new message.
     */
    public static @Nullable String uniqueIdOf(Message message) {
        String id = header(message, NatsJetStreamConstants.MSG_ID_HDR);
        if (id == null || id.isEmpty()) {
            return null;
        }
        if (!RESULT_BY_SEQUENCE.matcher(id).matches()) {
            return id;
        }
        String time = header(message, SOURCE_TIME);
        return id + "@" + (time != null ? time : DigestUtils.md5DigestAsHex(message.getData()));
    }

    /** Whether a message is a result or a dead letter. Its reply subject only confirms that it has arrived. */
    static boolean isFromListener(Message message) {
        String id = header(message, NatsJetStreamConstants.MSG_ID_HDR);
        return id != null
                && (id.startsWith(DEAD_LETTER)
                        || RESULT.matcher(id).matches()
                        || RESULT_BY_SEQUENCE.matcher(id).matches() && header(message, SOURCE_TIME) != null);
    }

    private static @Nullable String header(Message message, String name) {
        Headers headers = message.getHeaders();
        return headers == null ? null : headers.getFirst(name);
    }
}
