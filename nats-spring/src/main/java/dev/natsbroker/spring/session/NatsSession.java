package dev.natsbroker.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.session.MapSession;
import org.springframework.session.Session;

/**
 * A session that tracks the changes of one request, so that concurrent requests do not overwrite each other's changes. An attribute that is
 * mutated in place must be set again. Not thread-safe: each request has its own instance.
 *
 * @since 0.2.0
 */
public final class NatsSession implements Session {
    private final MapSession content;
    private final Map<String, @Nullable Object> changes = new HashMap<>();
    private boolean isIntervalChanged;
    private @Nullable String storedId;

    /** {@code storedId} is the id under which the session is stored in the bucket; null if it is not stored. */
    NatsSession(MapSession content, @Nullable String storedId) {
        this.content = content;
        this.storedId = storedId;
    }

    MapSession content() {
        return content;
    }

    @Nullable
    String storedId() {
        return storedId;
    }

    /** Applies this request's changes to the stored session, which another request may have modified. */
    MapSession changesIn(MapSession stored) {
        changes.forEach(stored::setAttribute);
        if (isIntervalChanged) {
            stored.setMaxInactiveInterval(content.getMaxInactiveInterval());
        }
        if (content.getLastAccessedTime().isAfter(stored.getLastAccessedTime())) {
            stored.setLastAccessedTime(content.getLastAccessedTime());
        }
        return stored;
    }

    void stored() {
        storedId = content.getId();
        changes.clear();
        isIntervalChanged = false;
    }

    @Override
    public String getId() {
        return content.getId();
    }

    @Override
    public String changeSessionId() {
        return content.changeSessionId();
    }

    @Override
    public <T> @Nullable T getAttribute(String name) {
        return content.getAttribute(name);
    }

    @Override
    public Set<String> getAttributeNames() {
        return content.getAttributeNames();
    }

    @Override
    public void setAttribute(String name, @Nullable Object value) {
        content.setAttribute(name, value);
        changes.put(name, value);
    }

    @Override
    public void removeAttribute(String name) {
        setAttribute(name, null);
    }

    @Override
    public Instant getCreationTime() {
        return content.getCreationTime();
    }

    @Override
    public void setLastAccessedTime(Instant time) {
        content.setLastAccessedTime(time);
    }

    @Override
    public Instant getLastAccessedTime() {
        return content.getLastAccessedTime();
    }

    @Override
    public void setMaxInactiveInterval(Duration interval) {
        content.setMaxInactiveInterval(interval);
        isIntervalChanged = true;
    }

    @Override
    public Duration getMaxInactiveInterval() {
        return content.getMaxInactiveInterval();
    }

    @Override
    public boolean isExpired() {
        return content.isExpired();
    }
}
