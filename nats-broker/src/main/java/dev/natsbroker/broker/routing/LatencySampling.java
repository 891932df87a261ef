package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.Message;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects the service requests whose latency is measured: a percentage of all requests, or those with tracing headers (Jaeger, B3, W3C Trace
 * Context). Thread-safe.
 */
final class LatencySampling {
    /** A header that triggers a measurement and is included in it. */
    record Trigger(String name, String value) {}

    /** The trigger of a request that is sampled without such a header. */
    static final Trigger NONE = new Trigger("", "");

    private final int percent;
    private final RandomGenerator random;

    /** @param percent the percentage of requests to sample; 0 for those with tracing headers */
    LatencySampling(int percent, RandomGenerator random) {
        this.percent = percent;
        this.random = random;
    }

    /** Returns the trigger for measuring the request, or null if it is not sampled. */
    @Nullable
    Trigger choose(Message request) {
        if (percent > 0) {
            return percent >= 100 || random.nextInt(100) < percent ? NONE : null;
        }
        String block =
                new String(request.buffer(), request.bodyOffset(), request.headersLength(), StandardCharsets.UTF_8);
        return block.lines()
                .skip(1)
                .map(LatencySampling::headerOf)
                .filter(header -> header != null && isTraced(header))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Trigger headerOf(String line) {
        int colon = line.indexOf(':');
        return colon <= 0
                ? null
                : new Trigger(
                        canonical(line.substring(0, colon)),
                        line.substring(colon + 1).strip());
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

    private static boolean isTraced(Trigger header) {
        String value = header.value();
        return switch (header.name()) {
            case "Uber-Trace-Id" ->
                value.split(":", -1).length == 4 && hasSampledFlag(value.substring(value.lastIndexOf(':') + 1));
            case "X-B3-Sampled" -> value.equals("1");
            case "B3" -> {
                String[] parts = value.split("-");
                yield parts.length > 2 ? parts[2].equals("1") || parts[2].equals("d") : !value.equals("0");
            }
            case "Traceparent" ->
                value.split("-", -1).length == 4 && hasSampledFlag(value.substring(value.lastIndexOf('-') + 1));
            default -> false;
        };
    }

    private static boolean hasSampledFlag(String hex) {
        int last = hex.isEmpty() ? -1 : Character.digit(hex.charAt(hex.length() - 1), 16);
        return last >= 0 && (last & 1) == 1;
    }
}
