package dev.natsbroker.spring.support.converter;

import dev.natsbroker.spring.OneLineLogger;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.MimeType;
import org.springframework.util.ObjectUtils;

/**
 * Writes the values of a Spring message's headers as the text that NATS headers have. A header without such a form is left out with a warning,
 * not refused, because frameworks put objects for local use into headers. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class HeaderTexts {
    private static final Logger log = OneLineLogger.of(HeaderTexts.class);

    private static final List<Class<?>> WRITTEN_BY_TO_STRING = List.of(
            UUID.class,
            Character.class,
            TemporalAccessor.class,
            TemporalAmount.class,
            ZoneId.class,
            URI.class,
            URL.class,
            Path.class,
            Locale.class,
            Currency.class,
            Charset.class,
            MimeType.class);

    private static final int WARNINGS_KEPT = 1_000;
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private HeaderTexts() {}

    /** The values to send for a header; empty if there is none. */
    public static List<String> of(String name, Object value) {
        if (isPlain(value)) {
            return List.of(value.toString());
        }
        List<String> texts = new ArrayList<>();
        for (Object each : valuesOf(value)) {
            String text = each instanceof byte[] bytes ? ofBytes(name, bytes) : textOf(each);
            if (text != null && (isPlain(each) || (isName(name) && isPrintable(text)))) {
                texts.add(text);
            } else if (each != null) {
                warnOfOmitted(name, each);
            }
        }
        return texts;
    }

    /** The same for a header that is declared as one to send, so that any object stands for its {@code toString()}. */
    public static String[] ofDeclared(String name, Object value) {
        return valuesOf(value).stream()
                .map(each -> each instanceof byte[] bytes ? ofBytes(name, bytes) : ValueClass.textOf(each))
                .toArray(String[]::new);
    }

    /** The elements of a collection, an array or an optional; otherwise the value alone. Bytes are one value. */
    public static Collection<?> valuesOf(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        if (value.getClass().isArray() && !(value instanceof byte[])) {
            return Arrays.asList(ObjectUtils.toObjectArray(value));
        }
        return value instanceof Collection<?> several ? several : List.of(value);
    }

    /** The text of one value; null if it has no agreed one. */
    @SuppressWarnings("JavaUtilDate") // toInstant() throws for a java.sql.Date
    public static @Nullable String textOf(@Nullable Object value) {
        if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        if (value != null && ValueClass.of(value.getClass()) != null) {
            return ValueClass.textOf(value);
        }
        if (value instanceof Date date) {
            return Instant.ofEpochMilli(date.getTime()).toString();
        }
        return value != null
                        && (isPlain(value) || WRITTEN_BY_TO_STRING.stream().anyMatch(type -> type.isInstance(value)))
                ? value.toString()
                : null;
    }

    private static String ofBytes(String name, byte[] bytes) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        if (isPrintable(text) && text.strip().length() == text.length()) {
            return text;
        }
        if (isFirstWarning(name)) {
            log.warn(
                    "Header '{}' is sent as Base64 whenever its bytes are not ASCII text, and a receiver cannot tell when."
                            + " Encode it yourself, and set it as a String",
                    name);
        }
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Warns once for each name. */
    public static void warnOfOmitted(String name, Object value) {
        if (isFirstWarning(name)) {
            log.warn(
                    "Header '{}' is not sent: its name or its {} cannot be written as the ASCII text of a NATS header."
                            + " Set it as a String, put it into the payload, or remove it",
                    name,
                    value.getClass().getTypeName());
        }
    }

    /** Warns once of the header whose constant is named like the one that sets a record's key in spring-kafka. */
    public static void warnOfKeyInBucket(String name) {
        if (isFirstWarning(name)) {
            log.warn(
                    "Header '{}' is not sent: NatsHeaders.KEY is the key in a bucket. Set NatsHeaders.MESSAGE_KEY",
                    name);
        }
    }

    private static boolean isFirstWarning(String name) {
        if (WARNED.size() >= WARNINGS_KEPT) {
            WARNED.clear();
        }
        return WARNED.add(name);
    }

    private static boolean isName(String name) {
        return !name.isEmpty() && isPrintable(name) && name.indexOf(' ') < 0 && name.indexOf(':') < 0;
    }

    private static boolean isPrintable(String text) {
        return text.chars().allMatch(c -> c >= ' ' && c < 127);
    }

    private static boolean isPlain(@Nullable Object value) {
        return value instanceof CharSequence || value instanceof Number || value instanceof Boolean;
    }
}
