package dev.natsbroker.broker.subject;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The filters that hold a wildcard token, one level per token. One thread at a time changes it, while any {@link IndexSearch} may walk it. */
final class WildcardTrie<T> {
    /** A node with its slot in the parent's table, and the array of its token. */
    private static final int NODE_BYTES = 70;

    private final long seed;
    private final TrieNode<T> root = new TrieNode<>(FilterNode.NO_KEY, null);
    private long heapBytes;

    WildcardTrie(long seed) {
        this.seed = seed;
    }

    TrieNode<T> root() {
        return root;
    }

    /** The heap of the nodes, without their subscriptions. */
    long heapBytes() {
        return heapBytes;
    }

    boolean isEmpty() {
        return root.hasNoChildren();
    }

    /** The node of a valid filter, created if missing. */
    TrieNode<T> nodeFor(byte[] filter) {
        TrieNode<T> node = root;
        int start = 0;
        while (true) {
            int stop = Subjects.tokenEnd(filter, start, filter.length);
            node = childFor(node, filter, start, stop);
            if (stop == filter.length) {
                return node;
            }
            start = stop + 1;
        }
    }

    /** Removes the node and all ancestors that become empty. */
    void prune(TrieNode<T> from) {
        TrieNode<T> node = from;
        TrieNode<T> parent = node.parent;
        while (parent != null && node.isUnused()) {
            parent.removeChild(node, Subjects.hash(node.key, 0, node.key.length, seed));
            boolean wasLastInTable = node.key.length > 0 && parent.children == null;
            heapBytes -= NODE_BYTES + node.key.length + (wasLastInTable ? KeyTable.BYTES : 0);
            node = parent;
            parent = node.parent;
        }
    }

    void forEachNode(Consumer<TrieNode<T>> action) {
        forEachBelow(List.of(root), action);
    }

    /** Visits the nodes whose filters match a subject that the valid {@code filter} matches too. */
    void forEachOverlapping(byte[] filter, Consumer<TrieNode<T>> action) {
        List<TrieNode<T>> level = List.of(root);
        int start = 0;
        while (start < filter.length) {
            int stop = Subjects.tokenEnd(filter, start, filter.length);
            if (Subjects.isRest(filter, start, stop)) {
                forEachBelow(level, action);
                return;
            }
            List<TrieNode<T>> next = new ArrayList<>();
            for (TrieNode<T> node : level) {
                visit(node.rest, action);
                visit(node.star, next::add);
                forEachLiteralChild(node, filter, start, stop, next::add);
            }
            level = next;
            start = stop + 1;
        }
        level.forEach(action);
    }

    private void forEachLiteralChild(
            TrieNode<T> node, byte[] filter, int start, int stop, Consumer<TrieNode<T>> action) {
        if (node.children == null) {
            return;
        }
        if (Subjects.isStar(filter, start, stop)) {
            node.children.forEach(action);
        } else {
            visit(
                    node.children.get(filter, start, stop - start, Subjects.hash(filter, start, stop - start, seed)),
                    action);
        }
    }

    private void forEachBelow(List<TrieNode<T>> nodes, Consumer<TrieNode<T>> action) {
        Deque<TrieNode<T>> open = new ArrayDeque<>();
        nodes.forEach(node -> forEachChild(node, open::push));
        while (!open.isEmpty()) {
            TrieNode<T> node = open.pop();
            action.accept(node);
            forEachChild(node, open::push);
        }
    }

    private void forEachChild(TrieNode<T> node, Consumer<TrieNode<T>> action) {
        if (node.children != null) {
            node.children.forEach(action);
        }
        visit(node.star, action);
        visit(node.rest, action);
    }

    private void visit(@Nullable TrieNode<T> node, Consumer<TrieNode<T>> action) {
        if (node != null) {
            action.accept(node);
        }
    }

    private TrieNode<T> childFor(TrieNode<T> node, byte[] filter, int start, int stop) {
        if (Subjects.isStar(filter, start, stop)) {
            return node.star == null ? node.star = newNode(FilterNode.NO_KEY, node) : node.star;
        }
        if (Subjects.isRest(filter, start, stop)) {
            return node.rest == null ? node.rest = newNode(FilterNode.NO_KEY, node) : node.rest;
        }
        KeyTable<TrieNode<T>> table = node.children == null ? node.children = new KeyTable<>() : node.children;
        int hash = Subjects.hash(filter, start, stop - start, seed);
        TrieNode<T> child = table.get(filter, start, stop - start, hash);
        if (child == null) {
            heapBytes += table.isEmpty() ? KeyTable.BYTES : 0;
            child = newNode(Arrays.copyOfRange(filter, start, stop), node);
            table.add(child, hash);
        }
        return child;
    }

    private TrieNode<T> newNode(byte[] token, TrieNode<T> parent) {
        heapBytes += NODE_BYTES + token.length;
        return new TrieNode<>(token, parent);
    }
}
