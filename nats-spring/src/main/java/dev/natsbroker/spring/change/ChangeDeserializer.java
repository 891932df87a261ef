package dev.natsbroker.spring.change;

import dev.natsbroker.spring.change.Change.Operation;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.node.ObjectNode;

/** Reads Debezium's envelope. Jackson alone would leave {@code customerId} null, without an error, for the column {@code customer_id}. */
final class ChangeDeserializer extends ValueDeserializer<Change<?>> {
    private static final Map<String, Operation> OPERATIONS = Map.of(
            "r",
            Operation.READ,
            "c",
            Operation.CREATE,
            "u",
            Operation.UPDATE,
            "d",
            Operation.DELETE,
            "t",
            Operation.TRUNCATE);

    private final @Nullable JavaType rowType;

    ChangeDeserializer() {
        this(null);
    }

    private ChangeDeserializer(@Nullable JavaType rowType) {
        this.rowType = rowType;
    }

    @Override
    public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
        return new ChangeDeserializer(context.getContextualType().containedTypeOrUnknown(0));
    }

    @Override
    public Change<?> deserialize(JsonParser parser, DeserializationContext context) {
        JsonNode envelope = context.readTree(parser);
        String op = envelope.path("op").asString("");
        Operation operation = operationOf(op);
        if (operation == null) {
            return context.reportInputMismatch(
                    Change.class, "The 'op' of a change must be r, c, u, d or t, but is '%s'", op);
        }
        ColumnValues values = new ColumnValues(context, envelope.path("units"), !OPERATIONS.containsKey(op));
        return new Change<>(
                operation,
                row(envelope.path("before"), true, values),
                row(envelope.path("after"), false, values),
                source(envelope.path("source"), context));
    }

    /** By its name too, as Jackson writes it when an application passes a change on. */
    private static @Nullable Operation operationOf(String op) {
        return Arrays.stream(Operation.values())
                .filter(each -> each.name().equals(op))
                .findFirst()
                .orElse(OPERATIONS.get(op));
    }

    private static Map<String, @Nullable Object> source(JsonNode source, DeserializationContext context) {
        JavaType type = context.getTypeFactory().constructMapType(Map.class, String.class, Object.class);
        return source.isObject() ? context.readTreeAsValue(source, type) : Map.of();
    }

    private @Nullable Object row(JsonNode columns, boolean mayBePartial, ColumnValues values) {
        if (!(columns instanceof ObjectNode row)) {
            return null;
        }
        JavaType type = Objects.requireNonNull(rowType);
        ValueDeserializer<?> reader = values.context().findRootValueDeserializer(type);
        Collection<Object> properties = reader.getKnownPropertyNames();
        if (properties != null) {
            rename(row, properties);
            if (values.units() instanceof ObjectNode units && !units.isEmpty()) {
                rename(units, properties);
            }
        }
        if (reader instanceof BeanDeserializerBase bean) {
            bean.properties().forEachRemaining(property -> {
                if (mayBePartial) {
                    fill(row, property.getName(), property.getType().getRawClass());
                }
                values.adapt(row, property);
            });
        }
        return values.context().readTreeAsValue(row, type);
    }

    /** Beside the key, the columns of a deleted row are null or empty, which neither a primitive nor an enum accepts. */
    private static void fill(ObjectNode row, String property, Class<?> type) {
        JsonNode value = row.path(property);
        boolean isEmpty =
                value.isString() && value.asString().isEmpty() && type != String.class && type != Object.class;
        if (isEmpty || value.isNull()) {
            row.set(property, type.isPrimitive() ? row.numberNode(0) : row.nullNode());
        }
    }

    private static void rename(ObjectNode row, Collection<Object> properties) {
        Map<String, String> unfilled = new HashMap<>();
        properties.stream()
                .map(Object::toString)
                .filter(name -> !row.has(name))
                .forEach(name -> unfilled.put(letters(name), name));
        for (String column : List.copyOf(row.propertyNames())) {
            String property = properties.contains(column) ? null : unfilled.remove(letters(column));
            if (property != null) {
                row.set(property, row.remove(column));
            }
        }
    }

    private static String letters(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
}
