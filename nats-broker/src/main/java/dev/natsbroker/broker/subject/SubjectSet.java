package dev.natsbroker.broker.subject;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of filters stored as a token trie, so that they can be compared with each other or with another set without pairwise comparison.
 * Immutable. Filters are identified by their index in the list from which the set was created.
 */
public final class SubjectSet {
    /** No filter; greater than all indexes. */
    private static final int NONE = Integer.MAX_VALUE;

    /** A node with its token, and the table of its children. */
    private static final int NODE_BYTES = 140;

    private static final int LAST_NODE_BYTES = 80;

    /** One token of filters with a common prefix. Each index is that of the first filter of its kind. */
    private static final class Node extends Keyed {
        private final int hash;
        private @Nullable KeyTable<Node> named;
        private @Nullable Node star;
        /** The filter that ends here, and whether there is another one. */
        private int end = NONE;

        private boolean isEndRepeated;
        /** The filter that continues with {@code >}, and whether there is another one. */
        private int rest = NONE;

        private boolean isRestRepeated;
        /** The filter that continues with another token. */
        private int longer = NONE;

        Node(byte[] token, int hash) {
            super(token);
            this.hash = hash;
        }

        int below() {
            return Math.min(rest, longer);
        }

        int lowest() {
            return Math.min(end, below());
        }

        Node child(byte[] filter, int start, int stop) {
            if (Subjects.isStar(filter, start, stop)) {
                return star == null ? star = new Node(FilterNode.NO_KEY, 0) : star;
            }
            KeyTable<Node> table = named == null ? named = new KeyTable<>() : named;
            int hash = Subjects.hash(filter, start, stop - start);
            Node child = table.get(filter, start, stop - start, hash);
            if (child == null) {
                child = new Node(Arrays.copyOfRange(filter, start, stop), hash);
                table.add(child, hash);
            }
            return child;
        }
    }

    /** Pairs of nodes that are still to be compared; kept here, so that long subjects cannot overflow the stack. */
    private static final class Pairs {
        private final Deque<Node> nodes = new ArrayDeque<>();
        private Node left;
        private Node right;

        Pairs(Node left, Node right) {
            this.left = left;
            this.right = right;
            add(left, right);
        }

        void add(@Nullable Node one, @Nullable Node other) {
            if (one != null && other != null) {
                nodes.add(one);
                nodes.add(other);
            }
        }

        void addEach(@Nullable Node one, @Nullable KeyTable<Node> others) {
            if (one != null && others != null) {
                others.forEach(other -> add(one, other));
            }
        }

        /** Adds the pairs of nodes whose token is in both tables. */
        void addSame(@Nullable KeyTable<Node> some, @Nullable KeyTable<Node> others) {
            if (some == null || others == null) {
                return;
            }
            boolean isFewer = some.size() <= others.size();
            KeyTable<Node> fewer = isFewer ? some : others;
            KeyTable<Node> more = isFewer ? others : some;
            fewer.forEach(node -> {
                Node same = more.get(node.key, 0, node.key.length, node.hash);
                add(isFewer ? node : same, isFewer ? same : node);
            });
        }

        boolean next() {
            if (nodes.isEmpty()) {
                return false;
            }
            left = nodes.removeLast();
            right = left;
            left = nodes.removeLast();
            return true;
        }
    }

    private final Node root = new Node(FilterNode.NO_KEY, 0);

    private SubjectSet(List<String> filters) {
        for (int i = 0; i < filters.size(); i++) {
            add(Subjects.bytes(filters.get(i)), i);
        }
    }

    /** The set of these filters. */
    public static SubjectSet of(List<String> filters) {
        return new SubjectSet(filters);
    }

    /** Estimates the heap of a trie with a node for each token of these filters, such as this one or {@link ConcurrentFilters}, without building it. */
    public static long heapBytesOf(List<String> filters) {
        long bytes = 0;
        String previous = "";
        for (String filter : filters.stream().sorted().toList()) {
            int shared = 0;
            while (shared < Math.min(previous.length(), filter.length())
                    && previous.charAt(shared) == filter.charAt(shared)) {
                shared++;
            }
            bytes += LAST_NODE_BYTES;
            for (int i = shared; i < filter.length(); i++) {
                bytes += filter.charAt(i) == '.' ? NODE_BYTES : 1;
            }
            previous = filter;
        }
        return bytes;
    }

    private void add(byte[] filter, int place) {
        Node node = root;
        int start = 0;
        while (true) {
            int stop = Subjects.tokenEnd(filter, start, filter.length);
            if (Subjects.isRest(filter, start, stop)) {
                node.isRestRepeated = node.rest != NONE;
                node.rest = Math.min(node.rest, place);
                return;
            }
            node.longer = Math.min(node.longer, place);
            node = node.child(filter, start, stop);
            if (stop == filter.length) {
                node.isEndRepeated = node.end != NONE;
                node.end = Math.min(node.end, place);
                return;
            }
            start = stop + 1;
        }
    }

    /** The index of the first filter that overlaps a later one, or -1; see {@link Subjects#collides}. */
    public int firstOverlapping() {
        int first = NONE;
        Pairs pairs = new Pairs(root, root);
        while (pairs.next()) {
            Node one = pairs.left;
            Node other = pairs.right;
            if (Math.min(one.lowest(), other.lowest()) < first) {
                first = Math.min(first, one == other ? overlapWithin(one) : overlapOf(one, other));
                addOverlapping(pairs);
            }
        }
        return first == NONE ? -1 : first;
    }

    /** Whether a filter of this set overlaps a filter of the other set. */
    public boolean overlaps(SubjectSet other) {
        Pairs pairs = new Pairs(root, other.root);
        while (pairs.next()) {
            if (overlapOf(pairs.left, pairs.right) != NONE) {
                return true;
            }
            addOverlapping(pairs);
        }
        return false;
    }

    private static int overlapWithin(Node node) {
        boolean isRestShared = node.isRestRepeated || node.rest != NONE && node.longer != NONE;
        return Math.min(node.isEndRepeated ? node.end : NONE, isRestShared ? node.below() : NONE);
    }

    private static int overlapOf(Node one, Node other) {
        int first = one.end != NONE && other.end != NONE ? Math.min(one.end, other.end) : NONE;
        if (one.rest != NONE && other.below() != NONE) {
            first = Math.min(first, Math.min(one.rest, other.below()));
        }
        if (other.rest != NONE && one.below() != NONE) {
            first = Math.min(first, Math.min(other.rest, one.below()));
        }
        return first;
    }

    private static void addOverlapping(Pairs pairs) {
        Node one = pairs.left;
        Node other = pairs.right;
        addCovered(pairs);
        if (one != other) {
            pairs.addEach(other.star, one.named);
        }
    }

    private static void addCovered(Pairs pairs) {
        Node wide = pairs.left;
        Node narrow = pairs.right;
        pairs.add(wide.star, narrow.star);
        pairs.addEach(wide.star, narrow.named);
        pairs.addSame(wide.named, narrow.named);
    }

    /** The index of the first filter that another filter covers, or -1; see {@link Subjects#covers}. */
    public int firstCovered() {
        int first = NONE;
        Pairs pairs = new Pairs(root, root);
        while (pairs.next()) {
            Node wide = pairs.left;
            Node narrow = pairs.right;
            if (narrow.lowest() < first) {
                first = Math.min(first, wide == narrow ? coveredWithin(wide) : coveredBy(wide, narrow));
                addCovered(pairs);
            }
        }
        return first == NONE ? -1 : first;
    }

    private static int coveredWithin(Node node) {
        int byRest = node.isRestRepeated ? node.below() : node.rest == NONE ? NONE : node.longer;
        return Math.min(node.isEndRepeated ? node.end : NONE, byRest);
    }

    private static int coveredBy(Node wide, Node narrow) {
        return Math.min(wide.end == NONE ? NONE : narrow.end, wide.rest == NONE ? NONE : narrow.below());
    }
}
