package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.DeadLetterState;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.check.PublishChecks;
import dev.natsbroker.broker.jetstream.stream.message.HeaderBlock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Composes the headers of a dead letter so that a stream accepts them, whatever the publisher has put into the original. */
final class DeadLetterHeaders {
    /** Leaves room for the list of what is left out, and for the header that a source adds. */
    private static final int BLOCK_MAX = PublishChecks.HEADERS_MAX - 2_048;

    /** No value of the publisher's choice can take the room of the other descriptions. */
    private static final int VALUE_MAX = 12 << 10;

    private static final int LEFT_OUT_MAX = 500;
    private static final int LINE_END = 2;

    private final List<String> description = new ArrayList<>();
    private final Set<String> leftOut = new LinkedHashSet<>();

    private DeadLetterHeaders() {}

    /** The dead letter of a message. */
    static DeadLetter describe(
            StoredMessage message, ConsumerContext context, int deliveries, DeadLetterState.Failure failure) {
        String stream = context.streamName;
        String consumer = context.name;
        DeadLetter original = DeadLetter.copyOf(message);
        byte[] headers = new DeadLetterHeaders()
                .add(DeadLetter.ID, failure.id())
                .add(DeadLetter.SUBJECT, DeadLetter.subjectOf(message))
                .add(DeadLetter.STREAM, stream)
                .add(DeadLetter.SEQUENCE, Long.toString(message.sequence()))
                .add(DeadLetter.CONSUMER, consumer)
                .add(DeadLetter.ACCOUNT, context.host.account())
                .addIfSet(DeadLetter.DOMAIN, Objects.requireNonNullElse(context.host.domain(), ""))
                .add(DeadLetter.PREFIX + "Deliveries", Integer.toString(deliveries))
                .add(DeadLetter.PREFIX + "Cause", failure.cause())
                .add(DeadLetter.PATH, (original.header(DeadLetter.PATH) + ' ' + stream + '/' + consumer).strip())
                .addIfSet(DeadLetter.PREFIX + "Message", failure.message())
                .addIfSet(DeadLetter.SENDER, original.header(DeadLetter.REQUEST_INFO))
                .addIfSet(DeadLetter.ORIGINAL_ID, original.id())
                .after(original.headers());
        return new DeadLetter(headers, original.payload());
    }

    private DeadLetterHeaders addIfSet(String name, String value) {
        return value.isEmpty() ? this : add(name, value);
    }

    private DeadLetterHeaders add(String name, String value) {
        String line = DeadLetter.lineOf(name, value);
        if (line.length() > VALUE_MAX) {
            leftOut.add(name);
        } else {
            description.add(line);
        }
        return this;
    }

    /** The block with the description behind as many of the original's headers as fit. */
    private byte[] after(byte[] original) {
        byte[] guarded = new HeaderBlock()
                .copy(original, 0, original.length, DeadLetter.GUARD)
                .toByteArray();
        List<String> lines = new ArrayList<>(DeadLetter.linesOf(guarded));
        lines.removeAll(longest(lines, guarded.length + DeadLetter.blockOf(description).length - BLOCK_MAX));
        if (!leftOut.isEmpty()) {
            String names = String.join(", ", leftOut).replaceAll("[^ -~]", "?");
            add(DeadLetter.PREFIX + "Left-Out", names.substring(0, Math.min(names.length(), LEFT_OUT_MAX)));
        }
        lines.addAll(description);
        return DeadLetter.blockOf(lines);
    }

    /** The longest lines, which together have at least {@code excess} bytes. */
    private Set<String> longest(List<String> lines, int excess) {
        Set<String> chosen = new HashSet<>();
        Iterator<String> byLength = lines.stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .iterator();
        for (int left = excess; left > 0 && byLength.hasNext(); ) {
            String line = byLength.next();
            chosen.add(line);
            leftOut.add(line.substring(0, line.indexOf(':')));
            left -= line.length() + LINE_END;
        }
        return chosen;
    }
}
