package dev.natsbroker.spring.observation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.impl.Headers;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the headers of a tracer. Baggage can be any text, and a header only ASCII, so the rest is percent-encoded in UTF-8, as in
 * <a href="https://www.w3.org/TR/baggage/#value">W3C Baggage</a>.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class TraceHeaders {
    private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]+");
    private static final Pattern BEYOND_ASCII = Pattern.compile("(?:%[C-F][0-9A-F](?:%[89AB][0-9A-F])+)+");

    /** The tracer decodes this one itself. */
    private static final String W3C_BAGGAGE = "baggage";

    private TraceHeaders() {}

    /** Leaves out a field whose name no header can have, because tracing must not fail a message. */
    public static void put(@Nullable Headers headers, String name, @Nullable String value) {
        if (headers != null
                && value != null
                && !name.isEmpty()
                && name.chars().allMatch(c -> c > ' ' && c <= '~' && c != ':')) {
            headers.put(name, UNPRINTABLE.matcher(value).replaceAll(text -> URLEncoder.encode(text.group(), UTF_8)));
        }
    }

    /** Finds a name in any letter case, since other clients write {@code Traceparent}. */
    public static @Nullable String get(@Nullable Headers headers, String name) {
        if (headers == null) {
            return null;
        }
        String value = headers.getLast(name);
        if (value == null) {
            List<String> values = headers.getIgnoreCase(name);
            value = values == null || values.isEmpty() ? null : values.getLast();
        }
        return value == null || value.indexOf('%') < 0 || name.equalsIgnoreCase(W3C_BAGGAGE)
                ? value
                : BEYOND_ASCII
                        .matcher(value)
                        .replaceAll(bytes -> Matcher.quoteReplacement(URLDecoder.decode(bytes.group(), UTF_8)));
    }
}
