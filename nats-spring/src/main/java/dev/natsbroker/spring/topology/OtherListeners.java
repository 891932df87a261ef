package dev.natsbroker.spring.topology;

import java.util.List;
import org.apiguardian.api.API;

/**
 * What a listener needs to know of the others in its application. The defaults are for one that has none.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface OtherListeners {
    OtherListeners NONE = new OtherListeners() {};

    /** @throws IllegalArgumentException if a listener that receives has the same consumer and other subjects */
    default void check() {}

    /** Whether the start of the application will fail that check. */
    default boolean willConflict() {
        return false;
    }

    default List<String> subjectsOfOtherConsumers() {
        return List.of();
    }
}
