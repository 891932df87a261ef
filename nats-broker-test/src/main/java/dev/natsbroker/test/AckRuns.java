package dev.natsbroker.test;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Splits a publish acknowledgement that stands for runs of messages, so that a fault hits as many messages as it was told to. A publisher takes
 * an acknowledgement only at its message's own reply subject, so those are remembered. Thread-safe.
 */
final class AckRuns {
    private static final Pattern NUMBERED = Pattern.compile("(.*\\.\\$RUN)(\\d{1,18})(?:_\\d+)?");
    private static final Pattern STAMPED = Pattern.compile("(.*\\.\\$SEQ[\\w-]{8})([\\w-]{8})[\\w-]{13}");
    private static final Pattern PAYLOAD =
            Pattern.compile("(\\{\"stream\":.*,\"seq\":)\\d+(.*),\"runs\":\\[([\\d,]+)](?:,\"proof\":\\d+)?(.*})");
    private static final byte[] NO_HEADERS = {};

    private record Numbered(String publisher, long number) {}

    private final Map<Numbered, String> replySubjects = new ConcurrentHashMap<>();

    /** Notes a message on its way to a stream. */
    void published(Message message) {
        String reply = text(message.buffer(), message.replyOffset(), message.replyLength());
        Numbered numbered = numberIn(reply);
        if (numbered != null) {
            replySubjects.put(numbered, reply);
        }
    }

    void forgetAll() {
        replySubjects.clear();
    }

    /** One acknowledgement for each message. Any other message stays as it is, as do runs that were published before the fault. */
    List<OutboundMessage> split(OutboundMessage message) {
        Message view = message.view();
        Numbered first = numberIn(text(view.subjectBuffer(), view.subjectOffset(), view.subjectLength()));
        Matcher payload = PAYLOAD.matcher(text(view.buffer(), view.bodyOffset(), view.bodyLength()));
        if (first == null || !payload.matches()) {
            return List.of(message);
        }
        long[] runs = Arrays.stream(payload.group(3).split(",", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        List<OutboundMessage> singles = new ArrayList<>();
        for (int run = 0; run + 2 < runs.length; run += 3) {
            for (long i = 0; i < runs[run + 2]; i++) {
                String reply = replySubjects.remove(new Numbered(first.publisher, runs[run] + i));
                if (reply == null) {
                    return List.of(message);
                }
                String single = payload.group(1) + (runs[run + 1] + i) + payload.group(2) + payload.group(4);
                singles.add(new OutboundMessage().to(bytes(reply)).body(NO_HEADERS, bytes(single)));
            }
        }
        return singles;
    }

    private static @Nullable Numbered numberIn(String reply) {
        Matcher numbered = NUMBERED.matcher(reply);
        if (numbered.matches()) {
            return new Numbered(numbered.group(1), Long.parseLong(numbered.group(2)));
        }
        Matcher stamped = STAMPED.matcher(reply);
        return stamped.matches()
                ? new Numbered(
                        stamped.group(1),
                        new BigInteger(1, Base64.getUrlDecoder().decode(stamped.group(2))).longValue())
                : null;
    }

    private static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
