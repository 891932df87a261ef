package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.support.converter.ValueClass;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;

/** Adds to an application's conversions of headers and subject tokens: bytes, Kotlin's value classes, and a time as milliseconds. */
record ArgumentConversion(ConversionService delegate) implements ConversionService {

    @Override
    public boolean canConvert(@Nullable Class<?> sourceType, Class<?> targetType) {
        return canConvert(TypeDescriptor.valueOf(sourceType), TypeDescriptor.valueOf(targetType));
    }

    @Override
    public boolean canConvert(@Nullable TypeDescriptor sourceType, TypeDescriptor targetType) {
        return ValueClass.of(targetType.getType()) != null || delegate.canConvert(sourceType, targetType);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> @Nullable T convert(@Nullable Object source, Class<T> targetType) {
        return (T) convert(source, TypeDescriptor.valueOf(targetType));
    }

    @Override
    public @Nullable Object convert(
            @Nullable Object source, @Nullable TypeDescriptor sourceType, TypeDescriptor targetType) {
        Class<?> target = targetType.getObjectType();
        if (source instanceof String text && target == byte[].class) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        if (source instanceof ZonedDateTime time && target == Long.class) {
            return time.toInstant().toEpochMilli();
        }
        if (source != null && target == Optional.class) {
            return Optional.ofNullable(convert(
                    source, inner(targetType, targetType.getResolvableType().getGeneric(0))));
        }
        if (source instanceof List<?> values) {
            return convertSeveral(values, sourceType, targetType);
        }
        ValueClass valueClass = ValueClass.of(target);
        return valueClass == null || delegate.canConvert(sourceType, targetType)
                ? delegate.convert(source, sourceType, targetType)
                : box(valueClass, source, targetType);
    }

    private @Nullable Object convertSeveral(
            List<?> values, @Nullable TypeDescriptor sourceType, TypeDescriptor targetType) {
        if (isOwn(targetType)) {
            ValueClass valueClass = ValueClass.of(targetType.getType());
            return valueClass == null
                    ? convert(delegate.convert(values, String.class), targetType)
                    : box(valueClass, values, targetType);
        }
        TypeDescriptor element = targetType.getElementTypeDescriptor();
        if (element == null || !isOwn(element)) {
            return delegate.convert(values, sourceType, targetType);
        }
        List<@Nullable Object> converted = new ArrayList<>();
        values.forEach(value -> converted.add(convert(value, element)));
        return delegate.convert(converted, targetType);
    }

    private static boolean isOwn(TypeDescriptor type) {
        return type.getType() == byte[].class || ValueClass.of(type.getType()) != null;
    }

    private @Nullable Object box(ValueClass valueClass, @Nullable Object source, TypeDescriptor targetType) {
        Object value = convert(source, inner(targetType, ResolvableType.forType(valueClass.underlyingType())));
        try {
            return value == null ? null : valueClass.box(value);
        } catch (RuntimeException e) {
            throw new ConversionFailedException(TypeDescriptor.forObject(source), targetType, source, e);
        }
    }

    /** Keeps annotations such as {@code @DateTimeFormat}. */
    private static TypeDescriptor inner(TypeDescriptor outer, ResolvableType type) {
        return new TypeDescriptor(type, null, outer.getAnnotations());
    }
}
