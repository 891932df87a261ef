package dev.natsbroker.autoconfigure.broker;

import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.converter.GenericConverter;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.unit.DataSize;

/**
 * Converts the value formats of {@code nats.conf}, and lists all accepted formats when a value matches none. Confined to the thread of one
 * binding.
 */
final class ValueForms extends AbstractBindHandler {
    private static final Logger LOGGER = LoggerFactory.getLogger(NatsBrokerOptionsMapper.class);
    private static final Pattern WITHOUT_UNIT = Pattern.compile("\\+?0*[1-9]\\d*");
    private static final Pattern DURATION_AS_TEXT = Pattern.compile(".*\\.(sync-interval|handshake-first)");

    private final PlaceholdersResolver placeholders;

    ValueForms(BindHandler parent, PlaceholdersResolver placeholders) {
        super(parent);
        this.placeholders = placeholders;
    }

    /** Values that these converters do not handle are left to Spring Boot's converters. */
    static ConversionService converters() {
        GenericConversionService converters = new GenericConversionService();
        converters.addConverter(String.class, Duration.class, Quantities::duration);
        converters.addConverter(String.class, DataSize.class, text -> DataSize.ofBytes(Quantities.number(text)));
        converters.addConverter(String.class, Integer.class, text -> Math.toIntExact(Quantities.number(text)));
        converters.addConverter(String.class, Long.class, Quantities::number);
        // Spring Boot would drop the fraction.
        converters.addConverter(Double.class, Duration.class, number -> Quantities.duration(number.toString()));
        converters.addConverter(new ResponsesSwitch());
        return converters;
    }

    /** Converts a boolean {@code allow-responses}. */
    private static final class ResponsesSwitch implements GenericConverter {
        @Override
        public Set<ConvertiblePair> getConvertibleTypes() {
            return Set.of(
                    new ConvertiblePair(Boolean.class, NatsBrokerProperties.AllowResponses.class),
                    new ConvertiblePair(String.class, NatsBrokerProperties.AllowResponses.class));
        }

        @Override
        public @Nullable Object convert(@Nullable Object value, TypeDescriptor from, TypeDescriptor to) {
            Boolean allowed = DefaultConversionService.getSharedInstance().convert(value, Boolean.class);
            return Boolean.TRUE.equals(allowed)
                    ? new Binder(new MapConfigurationPropertySource())
                            .bindOrCreate(NatsBrokerProperties.PREFIX, NatsBrokerProperties.AllowResponses.class)
                    : null;
        }
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (property != null
                && (result instanceof Duration
                        || DURATION_AS_TEXT.matcher(name.toString()).matches())) {
            String text = String.valueOf(placeholders.resolvePlaceholders(property.getValue()))
                    .strip();
            if (WITHOUT_UNIT.matcher(text).matches()) {
                LOGGER.warn(
                        "{} is {} without a unit, which is read as milliseconds, but means seconds in nats.conf; write {}ms or {}s",
                        WrittenName.show(name, property),
                        text,
                        text,
                        text);
            }
        }
        if (property != null
                && property.getValue() instanceof Double written
                && result instanceof Number read
                && written != read.doubleValue()) {
            throw unreadable(name, property, String.valueOf(formsOf(target.getType())));
        }
        if (result instanceof NatsBrokerProperties.User user && user.user() == null && user.nkey() == null) {
            rejectOrphanedRestriction(name, user, context);
        }
        return super.onSuccess(name, target, context, result);
    }

    /** Lists are not merged, so an entry cannot restrict the user of another source. The report names the property and its origin. */
    private static void rejectOrphanedRestriction(
            ConfigurationPropertyName name, NatsBrokerProperties.User user, BindContext context) {
        ConfigurationProperty restriction = find(name.append("proxy-required"), context);
        if (restriction != null && user.password() == null && user.permissions() == null) {
            throw new UnboundConfigurationPropertiesException(Set.of(restriction));
        }
    }

    /** {@code allow-responses: false} binds to null, which the check for unknown names would treat as unbound. */
    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        if (result == null
                && target.getType().toClass() == NatsBrokerProperties.AllowResponses.class
                && find(name, context) != null) {
            super.onSuccess(name, target, context, false);
        }
        super.onFinish(name, target, context, result);
    }

    static @Nullable ConfigurationProperty find(ConfigurationPropertyName name, BindContext context) {
        for (ConfigurationPropertySource source : context.getSources()) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                return property;
            }
        }
        return null;
    }

    static IllegalArgumentException unreadable(
            ConfigurationPropertyName name, ConfigurationProperty property, String forms) {
        return new IllegalArgumentException(WrittenName.show(name, property) + " cannot be read; write " + forms);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        ConfigurationProperty property = find(name, context);
        String forms = formsOf(target.getType());
        if (error instanceof ConversionException && property != null && forms != null) {
            // Omits the cause, which Spring Boot would report instead of this exception. Its report includes the
            // value.
            throw unreadable(name, property, forms);
        }
        return super.onFailure(name, target, context, error);
    }

    private static @Nullable String formsOf(ResolvableType target) {
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(target.toClass());
        if (type == Duration.class) {
            return "a time with its unit, such as 500ms, 10s, 1m30s, 1.5h, 2d or PT10S";
        } else if (type == DataSize.class) {
            return "bytes, or a size such as 512KB, 2mb or 10Gi (powers of 1024) or 10G (powers of 1000)";
        } else if (type == Integer.class || type == Long.class) {
            return "a whole number up to " + (type == Long.class ? Long.MAX_VALUE : Integer.MAX_VALUE)
                    + ", such as 100 or 64k";
        } else if (type == Boolean.class) {
            return "true or false";
        } else if (type.isEnum()) {
            return "one of "
                    + Arrays.stream(type.getEnumConstants())
                            .map(constant -> ((Enum<?>) constant)
                                    .name()
                                    .toLowerCase(Locale.ROOT)
                                    .replace('_', '-'))
                            .collect(Collectors.joining(", "));
        } else if (type.isRecord()) {
            String shortForm = type == NatsBrokerProperties.AllowResponses.class ? "true, false, or " : "";
            return shortForm + "a block with "
                    + Arrays.stream(type.getRecordComponents())
                            .map(ValueForms::nameOf)
                            .collect(Collectors.joining(", "));
        } else if (Collection.class.isAssignableFrom(type)) {
            String ofEntry = formsOf(target.asCollection().getGeneric());
            return ofEntry == null ? null : "a list, each entry " + ofEntry;
        }
        return Map.class.isAssignableFrom(type) ? "a block of names with their values" : null;
    }

    static String nameOf(RecordComponent component) {
        Field field = ReflectionUtils.findField(component.getDeclaringRecord(), component.getName());
        Name renamed = field == null ? null : field.getAnnotation(Name.class);
        return renamed == null ? DataObjectPropertyName.toDashedForm(component.getName()) : renamed.value();
    }
}
