package dev.natsbroker.spring.change;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.DateTimeException;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Replaces the values of a row that Jackson would misread or refuse.
 *
 * @param units the unit of each column that has a time as a number; missing in a change of 0.5.0, and in one that was passed on
 * @param isPassedOn whether an application has written the change
 */
record ColumnValues(DeserializationContext context, JsonNode units, boolean isPassedOn) {
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "days",
            ChronoUnit.DAYS,
            "millis",
            ChronoUnit.MILLIS,
            "micros",
            ChronoUnit.MICROS,
            "nanos",
            ChronoUnit.NANOS);
    private static final Map<String, Double> SPECIAL_DECIMALS = Map.of(
            "NAN",
            Double.NaN,
            "POSITIVE_INFINITY",
            Double.POSITIVE_INFINITY,
            "NEGATIVE_INFINITY",
            Double.NEGATIVE_INFINITY);
    private static final Set<Class<?>> FLOATS = Set.of(double.class, Double.class, float.class, Float.class);

    void adapt(ObjectNode row, BeanProperty property) {
        JavaType type = elementOf(property.getType());
        Class<?> raw = type.getRawClass();
        boolean isAdapted = Times.fills(raw) || Intervals.fills(raw) || FLOATS.contains(raw) || type.isMapLikeType();
        if (!isAdapted || hasOwnDeserializer(property, type)) {
            return;
        }
        String column = columnOf(row, property);
        try {
            if (row.has(column)) {
                row.set(column, adapted(row.path(column), raw, unitOf(column, property, raw)));
            }
        } catch (DateTimeException | ArithmeticException e) {
            context.reportInputMismatch(
                    property, "The value %s cannot fill [%s]: %s", row.path(column), column, e.getMessage());
        }
    }

    private static JavaType elementOf(JavaType type) {
        return type.isArrayType() || type.isCollectionLikeType() || type.isReferenceType()
                ? elementOf(type.getContentType())
                : type;
    }

    /** That expects the value as it is in the message. */
    private boolean hasOwnDeserializer(BeanProperty property, JavaType type) {
        return property.getAnnotation(JsonDeserialize.class) != null
                || !context.findNonContextualValueDeserializer(type)
                        .getClass()
                        .getName()
                        .startsWith("tools.jackson.");
    }

    private String columnOf(ObjectNode row, BeanProperty property) {
        return row.has(property.getName())
                ? property.getName()
                : property.findAliases(context.getConfig()).stream()
                        .map(PropertyName::getSimpleName)
                        .filter(row::has)
                        .findFirst()
                        .orElse("");
    }

    /** Without units, a whole number for a length of time is taken for an interval, unless the application has its own unit. */
    private @Nullable ChronoUnit unitOf(String column, BeanProperty property, Class<?> type) {
        if (units.isObject() || !Intervals.fills(type)) {
            return UNITS.get(units.path(column).asString(""));
        }
        JsonFormat.Value format = property.findPropertyFormat(context.getConfig(), type);
        boolean mayBeMillis =
                format.hasShape() || !context.isEnabled(DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS);
        return format.hasPattern() || (isPassedOn && mayBeMillis) ? null : ChronoUnit.MICROS;
    }

    private JsonNode adapted(JsonNode value, Class<?> type, @Nullable ChronoUnit unit) {
        if (value instanceof ArrayNode elements) {
            for (int i = 0; i < elements.size(); i++) {
                elements.set(i, adapted(elements.get(i), type, unit));
            }
        } else if (value.isString()) {
            return adaptedText(value, type);
        } else if (value.isIntegralNumber() && unit != null && Intervals.fills(type)) {
            return nodeOf(Intervals.of(value.longValue(), unit, type), value);
        } else if (value.isIntegralNumber() && unit != null && Times.fills(type)) {
            return nodeOf(Times.of(value.longValue(), unit, type), value);
        }
        return value;
    }

    private JsonNode adaptedText(JsonNode value, Class<?> type) {
        String text = value.asString();
        if (FLOATS.contains(type)) {
            return nodeOf(SPECIAL_DECIMALS.get(text), value);
        }
        if (Intervals.fills(type)) {
            return nodeOf(Intervals.of(text, type), value);
        }
        if (Times.fills(type)) {
            return nodeOf(Times.of(text, type), value);
        }
        return text.stripLeading().startsWith("{") ? parsed(text) : value;
    }

    private JsonNode parsed(String json) {
        try (JsonParser parser = context.createParser(json)) {
            return context.readTree(parser);
        }
    }

    /** Jackson takes a value of {@code java.time} as it is, whatever the property's format. */
    private JsonNode nodeOf(@Nullable Object adapted, JsonNode original) {
        if (adapted instanceof Number) {
            return context.getNodeFactory().stringNode(adapted.toString());
        }
        return adapted == null ? original : context.getNodeFactory().pojoNode(adapted);
    }
}
