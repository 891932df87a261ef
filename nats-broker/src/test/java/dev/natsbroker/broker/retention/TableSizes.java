package dev.natsbroker.broker.retention;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Counts the entries of all maps and collections that servers refer to, by the field that holds them. So it finds a table of mere names, which a
 * class histogram does not show. It only reads, but without the owners' threads: it throws if a table changes meanwhile.
 */
final class TableSizes {
    /** A pool grows with the largest burst, which depends on the machine's load. */
    private static final Pattern POOL = Pattern.compile("(?i).*(spare.*|[.]pool|[.]free)");

    private record Found(Object value, String field) {}

    private final Set<String> skipped;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Queue<Found> open = new ArrayDeque<>();
    private final Map<Class<?>, List<Field>> fields = new HashMap<>();
    private final Map<String, Long> sizes = new HashMap<>();

    private TableSizes(Set<String> skipped) {
        this.skipped = skipped;
    }

    /** @param skipped the fields that are neither counted nor followed, such as {@code Clients.closed} */
    static Map<String, Long> of(List<?> servers, Set<String> skipped) throws IllegalAccessException {
        TableSizes tables = new TableSizes(skipped);
        servers.forEach(server -> tables.add(server, ""));
        while (!tables.open.isEmpty()) {
            tables.visit(tables.open.remove());
        }
        return tables.sizes;
    }

    private void add(@Nullable Object value, String field) {
        if (value != null && !skipped.contains(field) && !POOL.matcher(field).matches() && seen.add(value)) {
            open.add(new Found(value, field));
        }
    }

    private void visit(Found found) throws IllegalAccessException {
        for (Field field : fields.computeIfAbsent(found.value.getClass(), TableSizes::fieldsOf)) {
            add(
                    field.get(found.value),
                    field.getDeclaringClass().getNestHost().getSimpleName() + '.' + field.getName());
        }
        if (found.value instanceof Object[] array) {
            Arrays.stream(array).forEach(each -> add(each, found.field));
        } else if (found.value instanceof AtomicReference<?> reference) {
            add(reference.get(), found.field);
        } else if (found.value instanceof AtomicReferenceArray<?> array) {
            for (int i = 0; i < array.length(); i++) {
                add(array.get(i), found.field);
            }
        } else if (!isOwn(found.value.getClass())) {
            visitTable(found);
        }
    }

    private void visitTable(Found found) {
        // Reading a weak map changes it.
        if (found.value instanceof Map<?, ?> map && !(map instanceof WeakHashMap) && !isSynchronized(map)) {
            sizes.merge(found.field, (long) map.size(), Long::sum);
            map.forEach((key, value) -> {
                add(key, found.field);
                add(value, found.field);
            });
        } else if (found.value instanceof Collection<?> collection) {
            sizes.merge(found.field, (long) collection.size(), Long::sum);
            collection.forEach(each -> add(each, found.field));
        }
    }

    private static boolean isSynchronized(Map<?, ?> map) {
        return map.getClass().getSimpleName().startsWith("Synchronized");
    }

    private static List<Field> fieldsOf(Class<?> type) {
        List<Field> own = new ArrayList<>();
        for (Class<?> each = type; each != null && isOwn(each); each = each.getSuperclass()) {
            Arrays.stream(each.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .filter(field -> !field.getType().isPrimitive() && field.trySetAccessible())
                    .forEach(own::add);
        }
        return own;
    }

    private static boolean isOwn(Class<?> type) {
        return type.getName().startsWith("dev.natsbroker.");
    }
}
