package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The subjects of one stream: for each a small number (its id), how many messages it has, and the sequences of the first and the last.
 * Owned by the stream's lane. Holds no object per subject: about 50 bytes and the subject's own bytes, and it grows in steps of a few
 * microseconds, to several hundred million subjects.
 *
 * <p>An id is valid while its subject has messages; later it is reused. {@link #generation} changes whenever a subject is added
 * or removed.
 *
 * <pre>
 * record of an id, in pages of longs:  first sequence | last sequence | count, 0 = free | hash (32), place in the arena (32)
 * </pre>
 */
public final class SubjectTable {
    /** No such subject. */
    public static final int NONE = -1;

    private static final int PAGE_BITS = 12;
    private static final int PAGE = 1 << PAGE_BITS;
    private static final int RECORD_BITS = 2;
    private static final int FIRST = 0;
    private static final int LAST = 1;
    private static final int COUNT = 2;
    private static final int PLACE = 3;
    private static final int FIRST_CAPACITY = 8;
    private static final int SUBJECT_BYTES = 50;
    /** How many reused ids are remembered for the {@link MatchedSubjects} that have not processed them. */
    private static final int REUSE_LOG = 1024;
    /** A table that has had this many ids frees its memory once it is empty. */
    private static final int WORTH_FREEING = 16 * PAGE;

    private final long seed;
    private final TokenIndexes indexes;
    private SubjectSlots slots;
    private SubjectArena arena;
    private long[][] pages = {new long[FIRST_CAPACITY << RECORD_BITS]};
    private int limit;
    private int size;
    private long nameBytes;
    private int firstFree = NONE;
    private long generation;

    /** The result of the last {@link #add}: messages often come in runs of one subject. */
    private int lastAdded;

    private boolean isWatched;
    private int[] reuseLog = {};
    private long reuses;
    private long epoch;
    private final Map<SubjectFilter, MatchedSubjects> matched = new WeakHashMap<>();
    private @Nullable SubjectFilter latestFilter;
    private @Nullable MatchedSubjects latest;

    /**
     * Creates an empty table.
     *
     * @param seed the hash seed; a secret seed prevents clients from choosing subjects that all collide
     */
    @SuppressWarnings("this-escape") // the parts only keep the reference
    public SubjectTable(long seed) {
        this.seed = seed;
        this.indexes = new TokenIndexes(this, seed);
        this.slots = new SubjectSlots(this);
        this.arena = new SubjectArena(this::moved);
    }

    /** The number of subjects. */
    public int size() {
        return size;
    }

    /** The approximate memory usage in bytes. */
    public long bytes() {
        return (long) size * SUBJECT_BYTES + nameBytes;
    }

    /** One more than the highest id that was ever assigned: for arrays and loops by id. */
    public int limit() {
        return limit;
    }

    /** A counter that changes whenever a subject is added or removed. */
    public long generation() {
        return generation;
    }

    /** The id of a subject, or {@link #NONE}. */
    public int find(byte[] subject, int offset, int length) {
        return size == 0 ? NONE : slots.find(hash(subject, offset, length), subject, offset, length);
    }

    /** Counts one more message with a sequence after all others of its subject; returns the subject's id. Copies the bytes. */
    public int add(byte[] subject, int offset, int length, long sequence) {
        if (!isLive(lastAdded) || !isAt(place(lastAdded), subject, offset, length)) {
            lastAdded = findOrInsert(subject, offset, length, sequence);
        }
        addTo(lastAdded, sequence);
        return lastAdded;
    }

    private int findOrInsert(byte[] subject, int offset, int length, long first) {
        int hash = hash(subject, offset, length);
        int id = size == 0 ? NONE : slots.find(hash, subject, offset, length);
        if (id == NONE) {
            id = insert(hash, subject, offset, length);
            set(id, FIRST, first);
        }
        return id;
    }

    /** Counts messages that precede all known messages of their subject, for a store that is loaded from its end. Returns the subject's id. */
    public int prepend(byte[] subject, int offset, int length, long count, long first, long last) {
        int hash = hash(subject, offset, length);
        int id = size == 0 ? NONE : slots.find(hash, subject, offset, length);
        if (id == NONE) {
            id = insert(hash, subject, offset, length);
            set(id, LAST, last);
        }
        set(id, FIRST, first);
        set(id, COUNT, get(id, COUNT) + count);
        return id;
    }

    /** Sets the totals of a subject, which is added if necessary. A count of 0 removes it. */
    public void put(byte[] subject, int offset, int length, long count, long first, long last) {
        int hash = hash(subject, offset, length);
        int known = size == 0 ? NONE : slots.find(hash, subject, offset, length);
        int id = known == NONE ? insert(hash, subject, offset, length) : known;
        set(id, FIRST, first);
        set(id, LAST, last);
        set(id, COUNT, count);
        if (count == 0) {
            remove(id);
        }
    }

    /** Counts one message less, and removes the subject with its last message. Returns whether the subject was removed. */
    public boolean removeOne(int id) {
        if (count(id) > 1) {
            pages[id >>> PAGE_BITS][index(id) + COUNT]--;
            return false;
        }
        remove(id);
        return true;
    }

    /** Removes a subject, however many messages it has. */
    public void remove(int id) {
        indexes.removing(id);
        slots.remove(hashOf(id), id);
        nameBytes -= length(id);
        arena.remove(place(id));
        set(id, COUNT, 0);
        set(id, FIRST, firstFree);
        firstFree = id;
        size--;
        generation++;
        if (size == 0 && limit > WORTH_FREEING) {
            startAnew();
        }
    }

    /** Like {@link #add}, for a subject whose id is known. */
    public void addTo(int id, long sequence) {
        long[] page = pages[id >>> PAGE_BITS];
        int at = index(id);
        page[at + LAST] = sequence;
        page[at + COUNT]++;
    }

    /** Removes all subjects. */
    public void clear() {
        startAnew();
        size = 0;
        generation++;
    }

    /** Whether the id is currently assigned to a subject. */
    public boolean isLive(int id) {
        return id < limit && count(id) != 0;
    }

    /** The sequence of the subject's first message. */
    public long first(int id) {
        return get(id, FIRST);
    }

    /** Sets the sequence of the subject's first message, after the one before was removed. */
    public void first(int id, long sequence) {
        set(id, FIRST, sequence);
    }

    /** The sequence of the subject's last message. */
    public long last(int id) {
        return get(id, LAST);
    }

    /** Sets the sequence of the subject's last message, when the last one was removed. */
    public void last(int id, long sequence) {
        set(id, LAST, sequence);
    }

    /** How many messages the subject has. */
    public long count(int id) {
        return get(id, COUNT);
    }

    /** The array that holds the subject; valid until the table changes. */
    public byte[] array(int id) {
        return arena.array(place(id));
    }

    /** Where in {@link #array} the subject starts. */
    public int offset(int id) {
        return arena.offset(place(id));
    }

    /** The length of the subject. */
    public int length(int id) {
        return arena.length(place(id));
    }

    /** The ids that match a filter, resolved on demand and cached as long as the filter object is in use: pass the same object each time. */
    public MatchedSubjects matched(SubjectFilter filter) {
        MatchedSubjects known = latest;
        if (known == null || latestFilter != filter) {
            isWatched = true;
            known = matched.computeIfAbsent(filter, key -> new MatchedSubjects(this, key));
            latestFilter = filter;
            latest = known;
        }
        return known;
    }

    /** Prepares {@link #matched}, see {@link StreamStore#prepare}. */
    public int prepare(SubjectFilter filter, int work) {
        return matched(filter).prepare(work);
    }

    /** Visits each matching subject, in no particular order, until {@code totals} stops. The table must not change meanwhile. */
    public void forEach(SubjectFilter filter, SubjectTotals totals) {
        MatchedSubjects ids = matched(filter);
        for (int id = ids.next(0); id != NONE; id = ids.next(id + 1)) {
            int place = place(id);
            boolean more = totals.subject(
                    arena.array(place), arena.offset(place), arena.length(place), count(id), first(id), last(id));
            if (!more) {
                return;
            }
        }
    }

    /** Lists the matching subjects in the order of their ids. */
    public SubjectListing list(SubjectFilter filter) {
        int[] next = {0};
        return (work, totals) -> {
            next[0] = forEach(filter, next[0], work, totals);
            return next[0] > 0;
        };
    }

    /**
     * Visits the matching subjects with an id from {@code from} to {@code from + work - 1}; the table may change between two such calls.
     *
     * @return where to continue, 0 at the end
     */
    private int forEach(SubjectFilter filter, int from, int work, SubjectTotals totals) {
        MatchedSubjects ids = matched(filter);
        int end = ids.isDirect() ? limit : (int) Math.min(limit, (long) from + work);
        for (int id = ids.next(from, end); id != NONE; id = ids.next(id + 1, end)) {
            int place = place(id);
            if (!totals.subject(
                    arena.array(place), arena.offset(place), arena.length(place), count(id), first(id), last(id))) {
                return 0;
            }
        }
        return end < limit ? end : 0;
    }

    TokenIndexes indexes() {
        return indexes;
    }

    int hashOf(int id) {
        return (int) (get(id, PLACE) >>> 32);
    }

    boolean isSubject(int id, int hash, byte[] subject, int offset, int length) {
        long hashAndPlace = get(id, PLACE);
        return (int) (hashAndPlace >>> 32) == hash && isAt((int) hashAndPlace, subject, offset, length);
    }

    private boolean isAt(int place, byte[] subject, int offset, int length) {
        return arena.length(place) == length
                && Subjects.equal(arena.array(place), arena.offset(place), subject, offset, length);
    }

    /** The number of times that an id was reused. */
    long reuses() {
        return reuses;
    }

    /** A counter that changes when all ids are invalidated. */
    long epoch() {
        return epoch;
    }

    /** The id that was reused under this number, or {@link #NONE} if it is no longer recorded. */
    int reused(long number) {
        return reuses - number > reuseLog.length ? NONE : reuseLog[(int) number & REUSE_LOG - 1];
    }

    private int insert(int hash, byte[] subject, int offset, int length) {
        int id = newId();
        set(id, PLACE, (long) hash << 32 | arena.put(id, subject, offset, length) & 0xFFFF_FFFFL);
        slots.insert(hash, id);
        indexes.added(id);
        nameBytes += length;
        size++;
        generation++;
        return id;
    }

    private int newId() {
        if (firstFree == NONE) {
            ensurePage(limit);
            return limit++;
        }
        int id = firstFree;
        firstFree = (int) get(id, FIRST);
        if (isWatched) {
            if (reuseLog.length == 0) {
                reuseLog = new int[REUSE_LOG];
            }
            reuseLog[(int) reuses & REUSE_LOG - 1] = id;
        }
        reuses++;
        return id;
    }

    private void ensurePage(int id) {
        int number = id >>> PAGE_BITS;
        if (number == pages.length) {
            pages = Arrays.copyOf(pages, number * 2);
            Arrays.fill(pages, number, pages.length, new long[0]);
        }
        int needed = index(id) + (1 << RECORD_BITS);
        if (needed > pages[number].length) {
            int capacity = number == 0 ? pages[number].length * 2 : PAGE << RECORD_BITS;
            pages[number] = Arrays.copyOf(pages[number], capacity);
        }
    }

    private void startAnew() {
        slots = new SubjectSlots(this);
        arena = new SubjectArena(this::moved);
        pages = new long[][] {new long[FIRST_CAPACITY << RECORD_BITS]};
        limit = 0;
        nameBytes = 0;
        firstFree = NONE;
        indexes.clear();
        epoch++;
    }

    private void moved(int id, int place) {
        set(id, PLACE, get(id, PLACE) & 0xFFFF_FFFF_0000_0000L | place & 0xFFFF_FFFFL);
    }

    private int hash(byte[] subject, int offset, int length) {
        return Subjects.hash(subject, offset, length, seed);
    }

    private int place(int id) {
        return (int) get(id, PLACE);
    }

    private long get(int id, int field) {
        return pages[id >>> PAGE_BITS][index(id) + field];
    }

    private void set(int id, int field, long value) {
        pages[id >>> PAGE_BITS][index(id) + field] = value;
    }

    private static int index(int id) {
        return (id & PAGE - 1) << RECORD_BITS;
    }
}
