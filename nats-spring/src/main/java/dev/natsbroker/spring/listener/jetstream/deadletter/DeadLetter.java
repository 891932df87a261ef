package dev.natsbroker.spring.listener.jetstream.deadletter;

import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.ListenerMessageIds;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.PublishInstructions;
import io.nats.client.Message;
import io.nats.client.api.MessageInfo;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsJetStreamMetaData;
import io.nats.client.support.NatsJetStreamConstants;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A message that could not be processed, and the reason. */
@SuppressWarnings("ArrayRecordComponent") // only carries the payload, never compared
public record DeadLetter(
        String domain,
        String stream,
        String consumer,
        long sequence,
        ZonedDateTime storedAt,
        String subject,
        @Nullable Headers headers,
        byte[] payload,
        long deliveries,
        FailureCause cause) {
    private static final int LONGEST_VALUE = FailureCause.LONGEST_VALUE;

    /** Encodes the percent sign too, so that a redrive can restore the subject. */
    private static final String ENCODED_SUBJECT = "Nats-Dead-Letter-Encoded-Subject";

    public static DeadLetter of(Message message, Throwable cause) {
        NatsJetStreamMetaData about = message.metaData();
        return new DeadLetter(
                "",
                about.getStream(),
                about.getConsumer(),
                about.streamSequence(),
                about.timestamp(),
                message.getSubject(),
                message.getHeaders(),
                message.getData(),
                about.deliveredCount(),
                FailureCause.of(cause));
    }

    /** The dead letter of a message that has reached max deliver. */
    public static DeadLetter of(
            MessageInfo message, String stream, String consumer, long deliveries, Function<String, Throwable> cause) {
        Throwable failure = cause.apply("The server gave up on message " + message.getSeq() + " of stream '" + stream
                + "' after " + deliveries + " deliveries to consumer '" + consumer + "' without an acknowledgement");
        return ofStored(message, stream, consumer, deliveries, FailureCause.of(failure));
    }

    public static DeadLetter ofStored(
            MessageInfo message, String stream, String consumer, long deliveries, FailureCause cause) {
        byte[] payload = message.getData();
        return new DeadLetter(
                "",
                stream,
                consumer,
                message.getSeq(),
                Objects.requireNonNull(message.getTime()),
                message.getSubject() == null ? "" : message.getSubject(),
                message.getHeaders(),
                payload == null ? new byte[0] : payload,
                deliveries,
                cause);
    }

    /** This dead letter of a stream in the given JetStream domain; an empty name for none. */
    DeadLetter from(String origin) {
        return new DeadLetter(
                origin, stream, consumer, sequence, storedAt, subject, headers, payload, deliveries, cause);
    }

    /** The message id by which the dead letter stream deduplicates this dead letter, and a redrive recognizes it as a client's. */
    String messageId() {
        // A mirror in another domain can have the name, the sequences and the times of its origin.
        String origin = domain.isEmpty() ? stream : domain + "." + stream;
        return ListenerMessageIds.ofDeadLetter(origin, consumer, ListenerMessageIds.position(sequence, storedAt));
    }

    /** Expands the placeholders of {@code template} to the subject for this dead letter. */
    String subject(String template) {
        return template.replace("{stream}", stream)
                .replace("{consumer}", consumer)
                .replace("{subject}", subject);
    }

    /**
     * Returns the original headers plus the dead letter headers, within {@code limit} bytes. To fit, the longest original headers are omitted
     * and listed by name, then the key, and finally the exception message. The headers that identify the message are always included.
     */
    public Headers headersWithin(long limit) {
        Headers all = identity();
        putWithin(limit, all, NatsHeaders.DEAD_LETTER_MESSAGE, List.of(cause.description()));
        List<String> leftOut = new ArrayList<>();
        String id = headers == null ? null : headers.getFirst(NatsJetStreamConstants.MSG_ID_HDR);
        if (id != null && !putWithin(limit - LONGEST_VALUE, all, NatsHeaders.DEAD_LETTER_MSG_ID, List.of(id))) {
            leftOut.add(NatsHeaders.DEAD_LETTER_MSG_ID);
        }
        List<Map.Entry<String, List<String>>> own = headers == null
                ? List.of()
                : headers.entrySet().stream()
                        .filter(header -> isPassedOn(header.getKey()))
                        .filter(header -> !header.getKey().equals(NatsHeaders.DEAD_LETTER_DOMAIN))
                        .sorted(Comparator.comparing(DeadLetter::isNotKey).thenComparing(DeadLetter::length))
                        .toList();
        for (Map.Entry<String, List<String>> header : own) {
            if (!putWithin(limit - LONGEST_VALUE, all, header.getKey(), header.getValue())) {
                leftOut.add(header.getKey());
            }
        }
        if (!leftOut.isEmpty()) {
            String names = FailureCause.headerText(String.join(", ", leftOut), LONGEST_VALUE);
            putWithin(limit, all, NatsHeaders.DEAD_LETTER_LEFT_OUT, List.of(names));
        }
        return all;
    }

    private Headers identity() {
        Headers all = new Headers();
        all.put(NatsHeaders.DEAD_LETTER_SUBJECT, asHeader(subject));
        if (!subject.equals(asHeader(subject))) {
            all.put(ENCODED_SUBJECT, asHeader(subject.replace("%", "%25")));
        }
        if (!domain.isEmpty()) {
            all.put(NatsHeaders.DEAD_LETTER_DOMAIN, domain);
        }
        all.put(NatsHeaders.DEAD_LETTER_STREAM, stream);
        all.put(NatsHeaders.DEAD_LETTER_SEQUENCE, Long.toString(sequence));
        all.put(NatsHeaders.DEAD_LETTER_CONSUMER, consumer);
        all.put(NatsHeaders.DEAD_LETTER_DELIVERIES, Long.toString(deliveries));
        all.put(NatsHeaders.DEAD_LETTER_CAUSE, cause.type());
        return all;
    }

    /** jnats sends only ASCII in headers. This is also how the starter shows the header of a dead letter that the server has written. */
    private static String asHeader(String subject) {
        StringBuilder text = new StringBuilder();
        for (byte each : subject.getBytes(StandardCharsets.UTF_8)) {
            if (each >= 0) {
                text.append((char) each);
            } else {
                HexFormat.of().withUpperCase().toHexDigits(text.append('%'), each);
            }
        }
        return text.toString();
    }

    /** Returns whether the header fit; existing headers are retained. */
    private static boolean putWithin(long limit, Headers all, String name, List<String> values) {
        if (all.containsKey(name)) {
            return true;
        }
        all.put(name, values);
        if (all.serializedLength() > limit) {
            all.remove(name);
            return false;
        }
        return true;
    }

    /** A dead letter stands for its original, so it keeps that one's way through earlier consumers, and its operation on a bucket. */
    private static boolean isPassedOn(String header) {
        return !PublishInstructions.staysBehind(header)
                || header.equals("Nats-Dead-Letter-Path")
                || header.equals("KV-Operation");
    }

    private static boolean isNotKey(Map.Entry<String, List<String>> header) {
        return !header.getKey().equals(MessageKeys.WIRE_HEADER);
    }

    private static int length(Map.Entry<String, List<String>> header) {
        return header.getValue().stream().mapToInt(String::length).sum();
    }

    @Override
    public String toString() {
        return "message " + sequence + " of stream '" + stream + "' on '" + subject + "'";
    }
}
