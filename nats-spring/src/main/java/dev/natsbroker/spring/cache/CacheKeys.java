package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.bucket.KeyTokens;
import dev.natsbroker.spring.client.Internals;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.core.KotlinDetector;

/**
 * Encodes cache keys as tokens of bucket keys. The key's {@linkplain KeyTexts text} names its entry, so 1 and "1" have the same
 * token, in every JVM. Only the digest tells them apart.
 *
 * <p>The text of a key with parts, such as a method's arguments, a list or a record, does not show where a part ends if that part contains a
 * separator. Such a key becomes {@code =parts=} and a hash that covers the length of each part.
 */
final class CacheKeys {
    private static final Pattern AMBIGUOUS_PART = Pattern.compile("[,=\\[\\]{}()]|^(null)?$");
    private static final Pattern LOOKS_LIKE_PARTS = Pattern.compile("^(SimpleKey )?\\[");
    private static final Set<String> KOTLIN_TUPLES = Set.of("kotlin.Pair", "kotlin.Triple");

    private CacheKeys() {}

    /** @param name the token, which unequal keys can have in common */
    record Encoded(String name, String digest) {}

    /** @throws IllegalArgumentException if the key's value cannot be determined */
    static Encoded of(Object key) {
        KeyPart whole = KeyParts.of(key);
        String text = KeyTexts.of(whole);
        Structure structure = new Structure();
        boolean isAmbiguous = partsOf(whole) == null && !isDate(key)
                ? LOOKS_LIKE_PARTS.matcher(text).find()
                : structure.add(whole);
        return new Encoded(
                isAmbiguous ? "=parts=" + KeyTokens.hash(structure.text + ":" + text) : KeyTokens.encode(text),
                whole.digest());
    }

    static String encode(Object key) {
        return of(key).name();
    }

    /** Its text has no milliseconds. */
    private static boolean isDate(Object key) {
        return key.getClass().equals(Date.class);
    }

    /** The nesting and the lengths of a key's parts. */
    private static final class Structure {
        private final StringBuilder text = new StringBuilder();

        /** Returns whether the text of the part could also be that of others. */
        boolean add(KeyPart part) {
            Object value = part.value();
            if (value == null || part.kind() == KeyPart.Kind.CYCLE) {
                return false;
            }
            if (isDate(value)) {
                long millis = ((Date) value).getTime() % 1000;
                text.append(millis);
                return millis != 0;
            }
            List<KeyPart> inner = partsOf(part);
            if (inner == null) {
                String own = KeyTexts.of(part);
                text.append(own.length());
                return AMBIGUOUS_PART.matcher(own).find();
            }
            boolean isAmbiguous = false;
            text.append('[');
            for (KeyPart each : inner) {
                isAmbiguous |= add(each);
                text.append(',');
            }
            text.append(']');
            return isAmbiguous;
        }
    }

    /** The parts that the text shows; null for a single value. */
    private static @Nullable List<KeyPart> partsOf(KeyPart part) {
        if (part.kind() != KeyPart.Kind.OBJECT) {
            return part.kind() == KeyPart.Kind.SINGLE ? null : part.parts();
        }
        Object key = Objects.requireNonNull(part.value());
        int count = Math.min(countComponents(key.getClass()), part.parts().size());
        return count > 0 && showsAll(key, part.fields().subList(0, count))
                ? part.parts().subList(0, count)
                : null;
    }

    /** Those of a record or of a Kotlin data class, whose other properties follow its components. */
    private static int countComponents(Class<?> type) {
        if (!type.isRecord() && !KotlinDetector.isKotlinType(type)) {
            return 0;
        }
        return type.isRecord()
                ? type.getRecordComponents().length
                : (int) Arrays.stream(type.getDeclaredMethods())
                        .filter(method -> method.getName().matches("component\\d+(-.*)?"))
                        .count();
    }

    private static boolean showsAll(Object key, List<String> components) {
        String text = key.toString();
        return KOTLIN_TUPLES.contains(key.getClass().getName())
                || (text.startsWith(key.getClass().getSimpleName())
                        && components.stream().allMatch(name -> text.contains(name + "=")));
    }

    /** Fails if Spring hides the arguments of a key in another way than {@link KeyParts#ARGUMENTS}. */
    static void requireReadable() {
        Internals.require(
                "org.springframework:spring-context",
                () -> SimpleKey.class.getDeclaredField("params").setAccessible(true));
    }

    /** For native images. */
    static final class Hints implements RuntimeHintsRegistrar {
        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
            hints.reflection().registerField(KeyParts.ARGUMENTS);
        }
    }
}
