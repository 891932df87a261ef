package dev.natsbroker.broker.runtime;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map in the order of its keys. A copy with another entry takes logarithmic time and memory, because it shares the rest of an AVL
 * tree with the original.
 */
public final class PersistentMap<V> extends AbstractMap<String, V> {
    private record Node<V>(
            String key,
            V value,
            @Nullable Node<V> left,
            @Nullable Node<V> right,
            int height,
            int size) {}

    private final @Nullable Node<V> root;

    private PersistentMap(@Nullable Node<V> root) {
        this.root = root;
    }

    public static <V> PersistentMap<V> empty() {
        return new PersistentMap<>(null);
    }

    /** A copy in which {@code key} has this value. */
    public PersistentMap<V> with(String key, V value) {
        return new PersistentMap<>(insert(root, key, value));
    }

    /** A copy that lacks {@code key}. */
    public PersistentMap<V> without(String key) {
        return containsKey(key) ? new PersistentMap<>(delete(root, key)) : this;
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        if (!(key instanceof String wanted)) {
            return null;
        }
        Node<V> node = root;
        while (node != null) {
            int order = wanted.compareTo(node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, V>> iterator() {
                return new InOrder<>(root);
            }

            @Override
            public int size() {
                return sizeOf(root);
            }
        };
    }

    /** The longest path from the root. */
    int height() {
        return heightOf(root);
    }

    private static <V> Node<V> insert(@Nullable Node<V> node, String key, V value) {
        if (node == null) {
            return new Node<>(key, value, null, null, 1, 1);
        }
        int order = key.compareTo(node.key);
        if (order == 0) {
            return new Node<>(node.key, value, node.left, node.right, node.height, node.size);
        }
        return order < 0
                ? balance(node, insert(node.left, key, value), node.right)
                : balance(node, node.left, insert(node.right, key, value));
    }

    private static <V> @Nullable Node<V> delete(@Nullable Node<V> node, String key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.key);
        if (order != 0) {
            return order < 0
                    ? balance(node, delete(node.left, key), node.right)
                    : balance(node, node.left, delete(node.right, key));
        }
        Node<V> successor = node.right;
        if (successor == null) {
            return node.left;
        }
        while (successor.left != null) {
            successor = successor.left;
        }
        return balance(successor, node.left, delete(node.right, successor.key));
    }

    /** The entry of {@code top} between two trees whose heights differ by two at most. */
    private static <V> Node<V> balance(Node<V> top, @Nullable Node<V> left, @Nullable Node<V> right) {
        if (left != null && left.height > heightOf(right) + 1) {
            Node<V> inner = left.right;
            return inner != null && inner.height > heightOf(left.left)
                    ? join(inner, join(left, left.left, inner.left), join(top, inner.right, right))
                    : join(left, left.left, join(top, inner, right));
        }
        if (right != null && right.height > heightOf(left) + 1) {
            Node<V> inner = right.left;
            return inner != null && inner.height > heightOf(right.right)
                    ? join(inner, join(top, left, inner.left), join(right, inner.right, right.right))
                    : join(right, join(top, left, inner), right.right);
        }
        return join(top, left, right);
    }

    private static <V> Node<V> join(Node<V> top, @Nullable Node<V> left, @Nullable Node<V> right) {
        int height = 1 + Math.max(heightOf(left), heightOf(right));
        return new Node<>(top.key, top.value, left, right, height, 1 + sizeOf(left) + sizeOf(right));
    }

    private static int heightOf(@Nullable Node<?> node) {
        return node == null ? 0 : node.height;
    }

    private static int sizeOf(@Nullable Node<?> node) {
        return node == null ? 0 : node.size;
    }

    private static final class InOrder<V> implements Iterator<Entry<String, V>> {
        private final Deque<Node<V>> path = new ArrayDeque<>();

        InOrder(@Nullable Node<V> root) {
            descend(root);
        }

        private void descend(@Nullable Node<V> from) {
            for (Node<V> node = from; node != null; node = node.left) {
                path.push(node);
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public Entry<String, V> next() {
            Node<V> node = path.pop();
            descend(node.right);
            return Map.entry(node.key, node.value);
        }
    }
}
