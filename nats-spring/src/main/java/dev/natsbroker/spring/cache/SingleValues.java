package dev.natsbroker.spring.cache;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Calendar;
import java.util.Date;
import java.util.HexFormat;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.serializer.DefaultSerializer;
import org.springframework.util.ClassUtils;

/** Describes the exact value of those parts of a cache key whose fields cannot be read, which are mostly the JDK's. */
final class SingleValues {
    private SingleValues() {}

    /** Null unless the value is of a type that shows all that its {@code equals} compares. */
    static @Nullable String ofKnown(Object value) {
        if (value instanceof Enum<?> constant) {
            return constant.getDeclaringClass().getName() + ":" + constant.name();
        }
        String exact = value.getClass().getClassLoader() == null ? ofJdk(value) : null;
        return exact == null ? null : value.getClass().getName() + ":" + exact;
    }

    @SuppressWarnings("JavaUtilDate")
    private static @Nullable String ofJdk(Object value) {
        return switch (value) {
            case CharSequence _, Character _ -> codeUnits(value.toString());
            case BigDecimal _, BigInteger _, UUID _, URI _, URL _, Path _, File _, Charset _, Locale _ ->
                value.toString();
            case Class<?> _, Member _, OptionalInt _, OptionalLong _, OptionalDouble _ -> value.toString();
            case Runtime.Version _, Locale.LanguageRange _, ParameterizedType _, WildcardType _, GenericArrayType _ ->
                value.toString();
            case Date date -> Long.toString(date.getTime());
            case Calendar time ->
                time.getTimeInMillis() + " " + time.getTimeZone().getID();
            case Pattern pattern -> pattern.flags() + " " + pattern.pattern();
            case ByteBuffer buffer -> remaining(buffer);
            default ->
                ClassUtils.isPrimitiveWrapper(value.getClass())
                                || (value.getClass().getPackageName().equals("java.time")
                                        && KeyTexts.hasText(value.getClass()))
                        ? value.toString()
                        : null;
        };
    }

    /** UTF-8 would turn every unpaired surrogate into a question mark. */
    private static String codeUnits(String text) {
        ByteBuffer units = ByteBuffer.allocate(2 * text.length());
        units.asCharBuffer().put(text);
        return remaining(units);
    }

    private static String remaining(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Null if the value cannot be serialized. The bytes are never deserialized. */
    static @Nullable String ofSerializable(Object value) {
        try {
            return HexFormat.of().formatHex(new DefaultSerializer().serializeToByteArray(value));
        } catch (IOException | IllegalArgumentException notSerializable) {
            return null;
        }
    }
}
