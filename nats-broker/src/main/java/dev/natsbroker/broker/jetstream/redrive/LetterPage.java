package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * As many dead letters as are offered at once.
 *
 * @param letters the dead letters by their first sequences
 * @param end the sequence at which the next page begins
 */
record LetterPage(NavigableMap<Long, StoredLetter> letters, long end) {
    static final int LETTERS_MAX = 256;

    private static final int BYTES_MAX = 256 << 10;

    /** Reads the matching messages among the first {@code most} from {@code from} to {@code to}, except those that are {@code done}. */
    static LetterPage read(ReadableStore store, SubjectFilter filter, long from, long to, long most, Set<Long> done) {
        NavigableMap<Long, StoredLetter> letters = new TreeMap<>();
        Set<Long> passed = new HashSet<>(done);
        long next = from;
        long bytes = 0;
        for (int seen = 0; seen < most && bytes < BYTES_MAX; seen++) {
            long sequence = store.nextMatching(filter, next);
            if (sequence == 0 || sequence > to) {
                return new LetterPage(letters, to + 1);
            }
            next = sequence + 1;
            StoredLetter letter = passed.contains(sequence) ? null : StoredLetter.read(store, sequence);
            if (letter != null) {
                letters.put(sequence, letter);
                passed.addAll(letter.sequences());
                bytes += letter.size();
            }
        }
        return new LetterPage(letters, next);
    }
}
