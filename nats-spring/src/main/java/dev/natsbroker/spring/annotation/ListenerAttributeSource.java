package dev.natsbroker.spring.annotation;

import java.util.Map;
import org.apiguardian.api.API;

/**
 * A bean by which Spring Boot's properties replace attributes of {@link JetStreamListener}.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface ListenerAttributeSource {
    /**
     * The attributes that are replaced for a listener, by name. A single value stands for an array of one.
     *
     * @throws IllegalArgumentException if a value is not valid
     */
    Map<String, Object> attributesOf(String id);
}
