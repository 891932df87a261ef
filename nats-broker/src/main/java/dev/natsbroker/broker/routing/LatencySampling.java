package dev.natsbroker.broker.routing;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import dev.natsbroker.broker.message.Message;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects the service requests whose latency is measured: a percentage of all requests, or those with tracing headers (Jaeger, B3, W3C Trace
 * Context). Thread-safe.
 */
final class LatencySampling {
    private static final Set<String> B3_HEADERS =
            Set.of("X-B3-Sampled", "X-B3-Traceid", "X-B3-Spanid", "X-B3-Parentspanid");
    private static final Set<String> W3C_HEADERS = Set.of("Traceparent", "Tracestate");

    private final int percent;
    private final RandomGenerator random;

    /** @param percent the percentage of requests to sample; 0 for those with tracing headers */
    LatencySampling(int percent, RandomGenerator random) {
        this.percent = percent;
        this.random = random;
    }

    /** Returns the tracing headers that the measurement includes, or null if the request is not sampled. */
    @Nullable
    Map<String, List<String>> choose(Message request) {
        if (percent > 0) {
            return percent >= 100 || random.nextInt(100) < percent ? Map.of() : null;
        }
        Map<String, List<String>> headers = headersOf(request);
        Predicate<String> ofTrace = sampledTrace(headers);
        if (ofTrace == null) {
            return null;
        }
        headers.keySet().removeIf(ofTrace.negate());
        return headers;
    }

    private static Map<String, List<String>> headersOf(Message request) {
        String block =
                new String(request.buffer(), request.bodyOffset(), request.headersLength(), StandardCharsets.UTF_8);
        return block.lines()
                .skip(1)
                .map(line -> line.split(":", 2))
                .filter(header -> header.length == 2)
                .collect(groupingBy(
                        header -> canonical(header[0]), TreeMap::new, mapping(header -> header[1].strip(), toList())));
    }

    /** Canonicalizes a header name like Go's HTTP package: each word is capitalized. */
    private static String canonical(String name) {
        StringBuilder text = new StringBuilder(name.toLowerCase(Locale.ROOT));
        for (int i = 0; i < text.length(); i++) {
            if (i == 0 || text.charAt(i - 1) == '-') {
                text.setCharAt(i, Character.toUpperCase(text.charAt(i)));
            }
        }
        return text.toString();
    }

    /** Selects the headers of the first format that is present; null if there is none, or it declines sampling. */
    private static @Nullable Predicate<String> sampledTrace(Map<String, List<String>> headers) {
        String jaeger = first(headers, "Uber-Trace-Id");
        if (jaeger != null) {
            return isSampled(jaeger.split(":", -1))
                    ? name -> name.equals("Uber-Trace-Id") || name.startsWith("Uberctx-")
                    : null;
        }
        String decision = first(headers, "X-B3-Sampled");
        if ("0".equals(decision)) {
            return null;
        }
        // Without a decision, B3 leaves it to the receiver.
        if ("1".equals(decision) || headers.containsKey("X-B3-Traceid")) {
            return B3_HEADERS::contains;
        }
        String b3 = first(headers, "B3");
        if (b3 != null) {
            String[] parts = b3.split("-");
            return "0".equals(parts.length > 2 ? parts[2] : b3) ? null : "B3"::equals;
        }
        String parent = first(headers, "Traceparent");
        return parent != null && isSampled(parent.split("-", -1)) ? W3C_HEADERS::contains : null;
    }

    private static @Nullable String first(Map<String, List<String>> headers, String name) {
        List<String> values = headers.get(name);
        return values == null ? null : values.get(0);
    }

    private static boolean isSampled(String[] parts) {
        return parts.length == 4 && hasSampledFlag(parts[3]);
    }

    private static boolean hasSampledFlag(String hex) {
        int last = hex.isEmpty() ? -1 : Character.digit(hex.charAt(hex.length() - 1), 16);
        return last >= 0 && (last & 1) == 1;
    }
}
