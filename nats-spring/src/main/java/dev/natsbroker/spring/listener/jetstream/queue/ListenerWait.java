package dev.natsbroker.spring.listener.jetstream.queue;

import dev.natsbroker.spring.Outage;
import dev.natsbroker.spring.support.Secrets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Says that a thread of a listener waits for the end of an outage.
 *
 * @param cause the exception of its last call
 */
public record ListenerWait(Outage outage, Throwable cause) {
    /** The details for health and the actuator. */
    public Map<String, String> describe() {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("since", outage.since().toString());
        details.put("exception", cause.getClass().getName());
        details.put("message", Secrets.hide(Objects.requireNonNullElse(cause.getMessage(), "")));
        return details;
    }
}
