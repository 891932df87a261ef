package dev.natsbroker.spring.annotation;

import io.nats.client.api.DeliverPolicy;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.util.Assert;

/** Lays the properties for a listener's id over its annotation, so that both are checked and applied by the same code. */
final class OverriddenAttributes {
    /** Each of these says where a new consumer starts. */
    private static final Set<String> START = Set.of("deliverPolicy", "startSequence", "startTime");

    private static final Set<String> RETRY = Set.of("maxAttempts", "retryDelay", "retryMultiplier", "retryMaxDelay");

    private OverriddenAttributes() {}

    static JetStreamListener of(JetStreamListener written, String id, BeanFactory beans) {
        ListenerAttributeSource source =
                beans.getBeanProvider(ListenerAttributeSource.class).getIfAvailable();
        Map<String, Object> overrides = source == null ? Map.of() : source.attributesOf(id);
        if (overrides.isEmpty()) {
            return written;
        }
        Map<String, Object> attributes = new HashMap<>(AnnotationUtils.getAnnotationAttributes(written));
        boolean movesStart = !Collections.disjoint(START, overrides.keySet());
        if (movesStart) {
            attributes.keySet().removeAll(START);
        }
        attributes.putAll(overrides);
        JetStreamListener merged =
                MergedAnnotation.of(JetStreamListener.class, attributes).synthesize();
        Assert.isTrue(
                merged.errorHandler().isEmpty() || Collections.disjoint(RETRY, overrides.keySet()),
                () -> "Listener '" + id + "' has retry properties, but its error handler '" + merged.errorHandler()
                        + "' decides about retries; remove them, or set its property error-handler to an empty value");
        Assert.isTrue(
                !movesStart || hasOneStart(merged),
                () -> "The properties of listener '" + id
                        + "' name several positions to start at; keep one of deliver-policy, start-sequence and start-time");
        return merged;
    }

    private static boolean hasOneStart(JetStreamListener listener) {
        Set<DeliverPolicy> policies = new HashSet<>(List.of(listener.deliverPolicy()));
        if (!listener.startSequence().isEmpty()) {
            policies.add(DeliverPolicy.ByStartSequence);
        }
        if (!listener.startTime().isEmpty()) {
            policies.add(DeliverPolicy.ByStartTime);
        }
        return policies.size() <= 1;
    }
}
