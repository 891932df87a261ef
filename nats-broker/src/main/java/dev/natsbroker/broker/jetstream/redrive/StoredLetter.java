package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.consumer.DeadLetter;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A dead letter in its stream. One that a client has split is joined again.
 *
 * @param sequences where it is stored: one sequence for each part
 * @param timeNanos when it was stored, since the epoch
 * @param letter its content
 * @param digest that of the content
 * @param defect why it cannot be redriven; null if it can
 */
record StoredLetter(
        List<Long> sequences,
        long timeNanos,
        DeadLetter letter,
        UUID digest,
        @Nullable String defect) {
    private static final Pattern FIRST_PART = Pattern.compile("1/([0-9]{1,5})");

    /** The parts are published one after the other, so only other instances' dead letters lie between them. */
    private static final int GAP_MAX = 1_024;

    /** The largest {@code max_payload}. */
    private static final int PAYLOAD_MAX = 64 << 20;

    private StoredLetter(List<Long> sequences, long timeNanos, DeadLetter letter) {
        this(sequences, timeNanos, letter, letter.digest(), null);
    }

    /** Reads the dead letter that begins at {@code sequence}; null if there is no such message. */
    static @Nullable StoredLetter read(ReadableStore store, long sequence) {
        StoredMessage message = new StoredMessage();
        if (!store.read(sequence, message)) {
            return null;
        }
        StoredLetter stored = new StoredLetter(List.of(sequence), message.timeNanos(), DeadLetter.copyOf(message));
        if (stored.letter.stream().isEmpty() || stored.letter.consumer().isEmpty()) {
            return stored.withDefect("it is no dead letter: it names no stream and consumer");
        }
        if (stored.letter.part().isEmpty()) {
            return stored;
        }
        Matcher first = FIRST_PART.matcher(stored.letter.part());
        byte[] subject = Arrays.copyOfRange(message.buffer(), message.subjectOffset(), message.headersOffset());
        return first.matches()
                ? stored.joined(store, SubjectFilter.of(subject), Integer.parseInt(first.group(1)))
                : stored.withDefect("it is a later part of a dead letter whose first part is not selected");
    }

    private StoredLetter joined(ReadableStore store, SubjectFilter subject, int count) {
        String idPrefix = letter.id().substring(0, letter.id().lastIndexOf('.') + 1);
        List<Long> parts = new ArrayList<>(sequences);
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        payload.writeBytes(letter.payload());
        StoredMessage message = new StoredMessage();
        long at = sequence();
        for (int gap = 0; parts.size() < count; gap++) {
            String part = (parts.size() + 1) + "/" + count;
            at = store.nextMatching(subject, at + 1);
            if (at == 0 || gap > GAP_MAX || payload.size() > PAYLOAD_MAX) {
                return withDefect("its part " + part + " is missing");
            }
            if (store.read(at, message) && DeadLetter.copyOf(message).id().equals(idPrefix + part)) {
                payload.write(message.buffer(), message.payloadOffset(), message.payloadLength());
                parts.add(at);
                gap = 0;
            }
        }
        return new StoredLetter(parts, timeNanos, new DeadLetter(letter.headers(), payload.toByteArray()));
    }

    private StoredLetter withDefect(String why) {
        return new StoredLetter(sequences, timeNanos, letter, digest, why);
    }

    /** The sequence of its first part. */
    long sequence() {
        return sequences.get(0);
    }

    int size() {
        return letter.headers().length + letter.payload().length;
    }

    /**
     * As many dead letters as are offered at once.
     *
     * @param letters the dead letters by their first sequences
     * @param end the sequence at which the next page begins
     */
    record Page(NavigableMap<Long, StoredLetter> letters, long end) {
        static final int LETTERS_MAX = 256;
        static final Page NONE = new Page(Collections.emptyNavigableMap(), 0);

        private static final int BYTES_MAX = 256 << 10;

        /** Reads the matching messages among the first {@code most} from {@code from} to {@code to}, except those that are {@code done}. Those of this page are not read again. */
        Page next(ReadableStore store, SubjectFilter filter, long from, long to, long most, Set<Long> done) {
            NavigableMap<Long, StoredLetter> found = new TreeMap<>();
            Set<Long> passed = new HashSet<>(done);
            long next = from;
            long bytes = 0;
            for (int seen = 0; seen < most && bytes < BYTES_MAX; seen++) {
                long sequence = store.nextMatching(filter, next);
                if (sequence == 0 || sequence > to) {
                    return new Page(found, to + 1);
                }
                next = sequence + 1;
                StoredLetter letter = passed.contains(sequence) ? null : read(store, sequence);
                if (letter != null) {
                    found.put(sequence, letter);
                    passed.addAll(letter.sequences());
                    bytes += letter.size();
                }
            }
            return new Page(found, next);
        }

        private @Nullable StoredLetter read(ReadableStore store, long sequence) {
            StoredLetter known = letters.get(sequence);
            return known != null ? known : StoredLetter.read(store, sequence);
        }
    }
}
