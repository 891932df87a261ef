package dev.natsbroker.app;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Draws each {@code ${random.*}} once for the process, so that a reload finds it unchanged. Spring does not tell a source which property asks,
 * so each such placeholder gets a number for its place, as in {@code ${random.3.uuid}}. Thread-safe.
 */
final class RandomValues extends RandomValuePropertySource {
    private static final String START = "${random.";
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\\\)" + Pattern.quote(START));
    private static final Pattern NUMBERED = Pattern.compile("random\\.\\d+\\.(.*)");

    private static final AtomicInteger LAST_NUMBER = new AtomicInteger();
    private static final Map<Place, Integer> NUMBERS = new ConcurrentHashMap<>();
    private static final Map<String, Object> DRAWN = new ConcurrentHashMap<>();

    /** @param index counts the random placeholders in the property's value */
    private record Place(String property, int index) {}

    private RandomValues() {}

    static void keepIn(MutablePropertySources sources) {
        for (PropertySource<?> source : sources) {
            // Spring resolves no placeholders in the files of a config tree.
            if (source instanceof EnumerablePropertySource<?> listed
                    && !(source instanceof ConfigTreePropertySource)
                    && Stream.of(listed.getPropertyNames()).anyMatch(name -> isRandom(listed.getProperty(name)))) {
                sources.replace(source.getName(), numbered(listed));
                sources.replace(RANDOM_PROPERTY_SOURCE_NAME, new RandomValues());
            }
        }
    }

    private static boolean isRandom(@Nullable Object value) {
        return value instanceof String text && text.contains(START);
    }

    private static PropertySource<?> numbered(EnumerablePropertySource<?> source) {
        boolean isOfVariables = source instanceof SystemEnvironmentPropertySource;
        Map<String, Object> values = new LinkedHashMap<>();
        for (String name : source.getPropertyNames()) {
            Object written = source.getProperty(name);
            Object value = written instanceof String text ? numbered(name, text) : written;
            if (value != null) {
                values.put(
                        name,
                        isOfVariables ? value : OriginTrackedValue.of(value, OriginLookup.getOrigin(source, name)));
            }
        }
        return isOfVariables
                ? new SystemEnvironmentPropertySource(source.getName(), values)
                : new OriginTrackedMapPropertySource(source.getName(), values);
    }

    private static String numbered(String property, String value) {
        AtomicInteger index = new AtomicInteger();
        return PLACEHOLDER.matcher(value).replaceAll(_ -> {
            int number = NUMBERS.computeIfAbsent(
                    new Place(property, index.getAndIncrement()), _ -> LAST_NUMBER.incrementAndGet());
            return Matcher.quoteReplacement(START + number + ".");
        });
    }

    @Override
    public @Nullable Object getProperty(String name) {
        Matcher numbered = NUMBERED.matcher(name);
        return numbered.matches()
                ? DRAWN.computeIfAbsent(name, _ -> super.getProperty("random." + numbered.group(1)))
                : super.getProperty(name);
    }
}
