package dev.natsbroker.spring.cloud.stream.outbound;

import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.converter.ValueClass;
import io.nats.client.impl.Headers;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.Expression;
import org.springframework.messaging.Message;

/** Sends a binding's partition key as the key of the messages that have none of their own. Thread-safe. */
final class PartitionKey {
    /** The payload reaches the binder as bytes, so other expressions may not give what they gave when the partition was chosen. */
    private static final Pattern ONE_HEADER = Pattern.compile("headers(?:\\['([^']+)']|\\[(\\w+)]|\\.(\\w+))");

    private final @Nullable String header;

    PartitionKey(@Nullable Expression expression) {
        Matcher found = ONE_HEADER.matcher(
                expression == null ? "" : expression.getExpressionString().strip());
        this.header = found.matches() ? found.replaceFirst("$1$2$3") : null;
    }

    /** Only text, numbers and the like: the {@code toString()} of another object may differ between equal keys. */
    void addTo(Headers sent, Message<?> message) {
        Object key = header == null ? null : message.getHeaders().get(header);
        if (key instanceof Comparable<?> && !CopiedHeaders.haveOwnKey(message.getHeaders())) {
            sent.put(MessageKeys.WIRE_HEADER, MessageKeys.encodeOrHash(ValueClass.textOf(key)));
        }
    }
}
