package dev.natsbroker.spring.service;

import java.util.Map;
import org.apiguardian.api.API;

/**
 * Describes a service endpoint for discovery.
 *
 * @param name letters, digits, {@code -} and {@code _}
 * @param subject the subject as subscribed, wildcards for placeholders
 * @param queueGroup its queue group, empty for none
 * @param metadata arbitrary metadata
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record EndpointDescription(String name, String subject, String queueGroup, Map<String, String> metadata) {
    /** Validates the name according to ADR-32. */
    public EndpointDescription {
        ServiceDescription.requireName("service endpoint", name);
        metadata = Map.copyOf(metadata);
    }
}
