package dev.natsbroker.spring.support;

import dev.natsbroker.spring.support.converter.Payload;
import io.nats.client.impl.Headers;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ConcurrentReferenceHashMap;

/**
 * The headers of a message that has only its content type and class. All such messages of a class share one read-only instance, which jnats
 * does not copy either. Thread-safe.
 */
final class UsualHeaders {
    private record Last(@Nullable String contentType, boolean namesClass, Headers headers) {}

    /** Its references are soft, so that it does not keep the classes of an application that was restarted. */
    private static final Map<Class<?>, Last> LAST = new ConcurrentReferenceHashMap<>();

    private UsualHeaders() {}

    static Headers of(Object value, Payload written, boolean namesClass) {
        Last last = LAST.get(value.getClass());
        if (last == null || last.namesClass != namesClass || !Objects.equals(last.contentType, written.contentType())) {
            Headers headers = new Headers().put("Content-Type", written.contentType());
            PayloadClasses.describe(value, written, headers, namesClass);
            last = new Last(written.contentType(), namesClass, new Headers(headers, true));
            LAST.put(value.getClass(), last);
        }
        return last.headers;
    }
}
