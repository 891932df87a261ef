package dev.natsbroker.broker.subject;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All subscriptions of an account, indexed by subject. Literal subjects are stored in one hash table, where a subject with a single
 * subscription costs no more than the entry itself and its table slot; filters with a wildcard token are stored in a trie.
 *
 * <p>One thread at a time may use it, except that any thread may call {@link #find} at any time, without a lock.
 *
 * <p>An insertion numbers its entry, links it, and only then writes that number to the volatile {@link #inserts}. A search reads that field first,
 * so the linking of all entries up to that number happens-before the rest of the search, and it skips those with higher numbers. All links are
 * volatile or released, and what a search reads of an entry is final. The result is therefore the subscriptions at the moment of that read, less
 * perhaps some that have been removed since.
 */
public final class SubjectIndex<T> {
    private final long seed;
    /** Holds an {@link Entry} for a subject with a single subscription, otherwise a {@link FilterNode}. */
    private final KeyTable<Keyed> literals = new KeyTable<>();

    private final WildcardTrie<T> wildcards;
    private int size;
    private long listBytes;
    private volatile long inserts;
    private long removes;
    private @Nullable IndexSearch<T> ownSearch;

    /** An index with a fixed hash seed; see {@link #SubjectIndex(long)}. */
    public SubjectIndex() {
        this(0);
    }

    /**
     * Creates an index.
     *
     * @param seed the hash seed; a secret seed prevents clients from choosing colliding subjects
     */
    public SubjectIndex(long seed) {
        this.seed = seed;
        this.wildcards = new WildcardTrie<>(seed);
    }

    /**
     * Adds a subscription; the same subject, queue and value may be added any number of times.
     *
     * @param subject a valid subject or filter ({@link Subjects#isValid}); retained, so it must not be modified afterwards
     * @param queue the queue name, or null for a plain subscription; also retained
     * @return the handle to {@link #remove} it
     * @throws IllegalArgumentException when the subject is not valid
     */
    public Entry<T> insert(byte[] subject, byte @Nullable [] queue, T value) {
        if (!Subjects.isValid(subject, 0, subject.length)) {
            throw new IllegalArgumentException("subject " + Subjects.quote(subject)
                    + " is not valid: tokens must not be empty and '>' must be the last one");
        }
        long number = inserts + 1;
        long bytesBefore = nodeBytes();
        Entry<T> entry = Subjects.isLiteral(subject, 0, subject.length)
                ? insertLiteral(subject, queue, value, number)
                : join(wildcards.nodeFor(subject), subject, queue, value, number);
        entry.addedBytes = (int) (nodeBytes() - bytesBefore);
        size++;
        inserts = number;
        return entry;
    }

    /** Removes a subscription in constant time; false when it was removed before. */
    public boolean remove(Entry<T> entry) {
        if (entry.slot == Entry.REMOVED) {
            return false;
        }
        Slots<T> slots = entry.home;
        if (slots == null) {
            literals.remove(entry, hash(entry.key));
        } else {
            slots.removeAt(entry.slot);
            if (slots.isEmpty()) {
                dropEmpty(slots);
            }
        }
        entry.home = null;
        entry.slot = Entry.REMOVED;
        size--;
        removes++;
        return true;
    }

    /**
     * The subscriptions that a message published to this subject reaches; a malformed subject reaches none. Allocates nothing.
     *
     * @param search the calling thread's; the result belongs to it, and is valid until its next use
     */
    public List<Entry<T>> find(byte[] b, int off, int len, IndexSearch<T> search) {
        return find(b, off, len, search, Integer.MAX_VALUE);
    }

    private List<Entry<T>> find(byte[] b, int off, int len, IndexSearch<T> search, int enough) {
        List<Entry<T>> found = search.begin(inserts, enough);
        Keyed literal = literals.isEmpty() ? null : literals.get(b, off, len, Subjects.hash(b, off, len, seed));
        if (literal instanceof Entry) {
            search.add(entry(literal));
        } else if (literal != null) {
            search.add(node(literal));
        }
        if (!wildcards.isEmpty()) {
            search.addWildcards(wildcards.root(), b, off, len, seed);
        }
        return found;
    }

    /** What {@link #find} finds, as a result that may be kept and shared. */
    public Matches<T> match(byte[] b, int off, int len) {
        List<Entry<T>> found = find(b, off, len, ownSearch());
        Matches<T> matches = Matches.of(found);
        found.clear();
        return matches;
    }

    /** Adds the plain subscriptions that {@link #match} would find to {@code into}, without allocating a result. */
    public void collectPlain(byte[] b, int off, int len, List<T> into) {
        List<Entry<T>> found = find(b, off, len, ownSearch());
        for (int i = 0; i < found.size(); i++) {
            if (found.get(i).queue == null) {
                into.add(found.get(i).value);
            }
        }
        found.clear();
    }

    /** Whether {@link #match} would find anything. */
    public boolean hasInterest(byte[] b, int off, int len) {
        List<Entry<T>> found = find(b, off, len, ownSearch(), 1);
        boolean any = !found.isEmpty();
        found.clear();
        return any;
    }

    private IndexSearch<T> ownSearch() {
        if (ownSearch == null) {
            ownSearch = new IndexSearch<>();
        }
        return ownSearch;
    }

    /** The number of subscriptions. */
    public int size() {
        return size;
    }

    /** The heap of the nodes and lists, which subscriptions share. */
    public long nodeBytes() {
        return wildcards.heapBytes() + listBytes;
    }

    /** How many subscriptions were ever added. */
    public long inserts() {
        return inserts;
    }

    /** How many subscriptions were ever removed. */
    public long removes() {
        return removes;
    }

    /** Visits every subscription, in no particular order; the index must not be changed meanwhile. */
    public void forEach(Consumer<? super Entry<T>> action) {
        literals.forEach(literal -> forEachOf(literal, action));
        wildcards.forEachNode(node -> node.forEachEntry(action));
    }

    /** Like {@link #forEach}, for the subscriptions that overlap a valid filter. One with a wildcard is compared with all literal subjects. */
    public void forEachOverlapping(byte[] filter, Consumer<? super Entry<T>> action) {
        if (Subjects.isLiteral(filter, 0, filter.length)) {
            forEachOf(literals.get(filter, 0, filter.length, hash(filter)), action);
        } else {
            literals.forEach(literal -> {
                if (Subjects.collides(filter, literal.key)) {
                    forEachOf(literal, action);
                }
            });
        }
        wildcards.forEachOverlapping(filter, node -> node.forEachEntry(action));
    }

    private void forEachOf(@Nullable Keyed literal, Consumer<? super Entry<T>> action) {
        if (literal instanceof Entry) {
            action.accept(entry(literal));
        } else if (literal != null) {
            node(literal).forEachEntry(action);
        }
    }

    /** Whether any nodes exist; an index without subscriptions must not retain nodes. */
    boolean hasNodes() {
        return !literals.isEmpty() || !wildcards.isEmpty();
    }

    private Entry<T> insertLiteral(byte[] subject, byte @Nullable [] queue, T value, long number) {
        int hash = hash(subject);
        Keyed present = literals.get(subject, 0, subject.length, hash);
        if (present == null) {
            Entry<T> entry = new Entry<>(subject, queue, value, number);
            literals.add(entry, hash);
            return entry;
        }
        if (present instanceof Entry) {
            Entry<T> first = entry(present);
            FilterNode<T> node = new FilterNode<>(first.key);
            node.slotsFor(first.key, first.queue).add(first);
            listBytes += node.listBytes();
            literals.replace(present, node, hash);
            return join(node, node.key, queue, value, number);
        }
        return join(node(present), present.key, queue, value, number);
    }

    /** Adds an entry to a node; equal subjects and queue names share the array of the first subscriber. */
    private Entry<T> join(FilterNode<T> node, byte[] subject, byte @Nullable [] queue, T value, long number) {
        listBytes -= node.listBytes();
        Slots<T> slots = node.slotsFor(subject, queue);
        listBytes += node.listBytes();
        Entry<T> entry = new Entry<>(slots.subject, slots.queue, value, number);
        slots.add(entry);
        return entry;
    }

    private void dropEmpty(Slots<T> slots) {
        FilterNode<T> node = slots.owner;
        listBytes -= node.listBytes();
        node.dropEmpty(slots);
        listBytes += node.listBytes();
        if (node instanceof TrieNode) {
            wildcards.prune((TrieNode<T>) node);
        } else if (!node.hasEntries()) {
            literals.remove(node, hash(node.key));
        }
    }

    private int hash(byte[] key) {
        return Subjects.hash(key, 0, key.length, seed);
    }

    @SuppressWarnings("unchecked") // only insert() fills the table
    private Entry<T> entry(Keyed literal) {
        return (Entry<T>) literal;
    }

    @SuppressWarnings("unchecked") // only insert() fills the table
    private FilterNode<T> node(Keyed literal) {
        return (FilterNode<T>) literal;
    }

    /** One subscription in an index, and the handle to remove it. Its place is guarded by the owner of the index. */
    public static final class Entry<T> extends Keyed {
        private static final int REMOVED = -1;

        private final byte @Nullable [] queue;
        private final T value;
        private final long number;
        /** Null when it is the only entry on a literal subject, and after its removal. */
        private @Nullable Slots<T> home;

        private int slot;
        private int addedBytes;

        private Entry(byte[] subject, byte @Nullable [] queue, T value, long number) {
            super(subject);
            this.queue = queue;
            this.value = value;
            this.number = number;
        }

        /** The subject or filter; shared, must not be modified. */
        public byte[] subject() {
            return key;
        }

        /** The queue name, or null for a plain subscription; shared, must not be modified. */
        public byte @Nullable [] queue() {
            return queue;
        }

        public T value() {
            return value;
        }

        /** By how much its insertion has raised {@link SubjectIndex#nodeBytes}. */
        public int addedBytes() {
            return addedBytes;
        }

        long number() {
            return number;
        }

        void place(Slots<T> slots, int index) {
            home = slots;
            slot = index;
        }
    }
}
