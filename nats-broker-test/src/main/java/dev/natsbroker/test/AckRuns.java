package dev.natsbroker.test;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a publish acknowledgement that stands for runs of messages, so that a fault hits as many messages as it was told to. */
final class AckRuns {
    private static final Pattern SUBJECT = Pattern.compile("(.*\\.\\$RUN)[\\d_]+");
    private static final Pattern PAYLOAD =
            Pattern.compile("(\\{\"stream\":.*,\"seq\":)\\d+,\"runs\":\\[([\\d,]+)](?:,\"proof\":\\d+)?}");
    private static final byte[] NO_HEADERS = {};

    private AckRuns() {}

    /** One acknowledgement for each message; any other message as it is. */
    static List<OutboundMessage> split(OutboundMessage message) {
        Message view = message.view();
        Matcher subject = SUBJECT.matcher(text(view.subjectBuffer(), view.subjectOffset(), view.subjectLength()));
        if (!subject.matches()) {
            return List.of(message);
        }
        Matcher payload = PAYLOAD.matcher(text(view.buffer(), view.bodyOffset(), view.bodyLength()));
        if (!payload.matches()) {
            return List.of(message);
        }
        long[] runs = Arrays.stream(payload.group(2).split(",", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        List<OutboundMessage> singles = new ArrayList<>();
        for (int run = 0; run + 2 < runs.length; run += 3) {
            for (long i = 0; i < runs[run + 2]; i++) {
                singles.add(new OutboundMessage()
                        .to(bytes(subject.group(1) + (runs[run] + i)))
                        .body(NO_HEADERS, bytes(payload.group(1) + (runs[run + 1] + i) + '}')));
            }
        }
        return singles;
    }

    private static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
