package dev.natsbroker.broker.subject;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A multiset of valid filters that any thread reads without a lock, while one thread at a time changes it. A reader finds every filter that is
 * in the set for the whole of its call.
 */
@SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time writes
public final class ConcurrentFilters {
    private static final byte[] STAR = {'*'};
    private static final byte[] REST = {'>'};

    private final Node root = new Node(new byte[0], null);

    /** Adds a filter, also if it is in the set already. */
    public void add(byte[] filter) {
        Node node = root;
        for (int start = 0, stop; start < filter.length; start = stop + 1) {
            stop = Subjects.tokenEnd(filter, start, filter.length);
            Node child = node.child(filter, start, stop);
            node = child != null ? child : node.attach(Arrays.copyOfRange(filter, start, stop));
        }
        node.filters = node.filters + 1;
    }

    /** Undoes one {@link #add}. */
    public void remove(byte[] filter) {
        Node node = root;
        for (int start = 0, stop; start < filter.length && node != null; start = stop + 1) {
            stop = Subjects.tokenEnd(filter, start, filter.length);
            node = node.child(filter, start, stop);
        }
        if (node == null || node.filters == 0) {
            throw new IllegalArgumentException("filter " + Subjects.quote(filter) + " was not added");
        }
        node.filters = node.filters - 1;
        for (; node.parent != null && node.filters == 0 && node.childCount == 0; node = node.parent) {
            node.parent.detach(node);
        }
    }

    /** Whether a filter matches the subject. Allocates nothing. */
    public boolean match(byte[] subject, int offset, int length) {
        return match(root, subject, offset, offset + length);
    }

    private static boolean match(Node from, byte[] subject, int offset, int end) {
        Node node = from;
        for (int start = offset, stop; start <= end; start = stop + 1) {
            if (node.hasRest()) {
                return true;
            }
            stop = Subjects.tokenEnd(subject, start, end);
            Node star = node.child(STAR, 0, 1);
            Node literal = node.child(subject, start, stop);
            if (star != null && literal != null && literal != star && match(literal, subject, stop + 1, end)) {
                return true;
            }
            node = star != null ? star : literal;
            if (node == null) {
                return false;
            }
        }
        return node.filters > 0;
    }

    /** Whether some subject matches both a filter of the set and the valid {@code filter}. */
    public boolean overlap(byte[] filter) {
        record Visit(Node node, int start) {}
        Deque<Visit> open = new ArrayDeque<>();
        open.push(new Visit(root, 0));
        while (!open.isEmpty()) {
            Visit visit = open.pop();
            Node node = visit.node;
            if (visit.start > filter.length) {
                if (node.filters > 0) {
                    return true;
                }
                continue;
            }
            int stop = Subjects.tokenEnd(filter, visit.start, filter.length);
            if (node.hasRest() || (Subjects.isRest(filter, visit.start, stop) && node.childCount > 0)) {
                return true;
            }
            Consumer<@Nullable Node> follow = child -> {
                if (child != null) {
                    open.push(new Visit(child, stop + 1));
                }
            };
            if (Subjects.isStar(filter, visit.start, stop)) {
                node.forEachChild(follow);
            } else {
                follow.accept(node.child(filter, visit.start, stop));
                follow.accept(node.child(STAR, 0, 1));
            }
        }
        return false;
    }

    /** A link in the chain of a bucket. It is immutable, so a reader can finish a chain that was replaced. */
    private record Link(Node node, @Nullable Link next) {}

    /** A token, with a hash table of the tokens that follow it. */
    private static final class Node {
        /** Shared, and never written: the first child makes the table grow. */
        private static final AtomicReferenceArray<@Nullable Link> NO_CHILDREN = new AtomicReferenceArray<>(1);

        private final byte[] token;
        private final @Nullable Node parent;
        private volatile AtomicReferenceArray<@Nullable Link> buckets = NO_CHILDREN;
        private volatile int childCount;

        /** How many filters end here. */
        private volatile int filters;

        Node(byte[] token, @Nullable Node parent) {
            this.token = token;
            this.parent = parent;
        }

        boolean hasRest() {
            return child(REST, 0, 1) != null;
        }

        @Nullable
        Node child(byte[] bytes, int start, int stop) {
            AtomicReferenceArray<@Nullable Link> table = buckets;
            for (Link link = table.get(bucket(table, bytes, start, stop)); link != null; link = link.next) {
                if (Arrays.equals(link.node.token, 0, link.node.token.length, bytes, start, stop)) {
                    return link.node;
                }
            }
            return null;
        }

        void forEachChild(Consumer<? super Node> action) {
            AtomicReferenceArray<@Nullable Link> table = buckets;
            for (int i = 0; i < table.length(); i++) {
                for (Link link = table.get(i); link != null; link = link.next) {
                    action.accept(link.node);
                }
            }
        }

        Node attach(byte[] childToken) {
            if (childCount + 1 >= buckets.length()) {
                AtomicReferenceArray<@Nullable Link> larger = new AtomicReferenceArray<>(2 * buckets.length());
                forEachChild(child -> child.enter(larger));
                buckets = larger;
            }
            Node child = new Node(childToken, this);
            child.enter(buckets);
            childCount = childCount + 1;
            return child;
        }

        void detach(Node child) {
            int bucket = bucket(buckets, child.token, 0, child.token.length);
            Link others = null;
            for (Link link = buckets.get(bucket); link != null; link = link.next) {
                others = link.node == child ? others : new Link(link.node, others);
            }
            buckets.set(bucket, others);
            childCount = childCount - 1;
        }

        private void enter(AtomicReferenceArray<@Nullable Link> table) {
            int bucket = bucket(table, token, 0, token.length);
            table.set(bucket, new Link(this, table.get(bucket)));
        }

        private static int bucket(AtomicReferenceArray<?> table, byte[] bytes, int start, int stop) {
            return Subjects.hash(bytes, start, stop - start) & (table.length() - 1);
        }
    }
}
