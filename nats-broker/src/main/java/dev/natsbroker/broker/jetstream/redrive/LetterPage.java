package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.util.Collections;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * As many dead letters as are offered at once.
 *
 * @param letters the dead letters by their first sequences
 * @param end the sequence at which the next page begins
 */
record LetterPage(NavigableMap<Long, StoredLetter> letters, long end) {
    static final int LETTERS_MAX = 256;
    static final LetterPage NONE = new LetterPage(Collections.emptyNavigableMap(), 0);

    private static final int BYTES_MAX = 256 << 10;

    /** Reads the matching messages among the first {@code most} from {@code from} to {@code to}, except those that are {@code done}. Those of this page are not read again. */
    LetterPage next(ReadableStore store, SubjectFilter filter, long from, long to, long most, Set<Long> done) {
        NavigableMap<Long, StoredLetter> found = new TreeMap<>();
        Set<Long> passed = new HashSet<>(done);
        long next = from;
        long bytes = 0;
        for (int seen = 0; seen < most && bytes < BYTES_MAX; seen++) {
            long sequence = store.nextMatching(filter, next);
            if (sequence == 0 || sequence > to) {
                return new LetterPage(found, to + 1);
            }
            next = sequence + 1;
            StoredLetter letter = passed.contains(sequence) ? null : read(store, sequence);
            if (letter != null) {
                found.put(sequence, letter);
                passed.addAll(letter.sequences());
                bytes += letter.size();
            }
        }
        return new LetterPage(found, next);
    }

    private @Nullable StoredLetter read(ReadableStore store, long sequence) {
        StoredLetter known = letters.get(sequence);
        return known != null ? known : StoredLetter.read(store, sequence);
    }
}
