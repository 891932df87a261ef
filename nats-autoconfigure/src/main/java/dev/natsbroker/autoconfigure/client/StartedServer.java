package dev.natsbroker.autoconfigure.client;

import java.util.List;
import org.apiguardian.api.API;

/**
 * Connection details of a server that the application has started. The user has not chosen its address, so its certificate need not have it.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface StartedServer {
    /** The names of this machine, which a certificate for development has. */
    List<String> LOCAL_NAMES = List.of("localhost", "127.0.0.1", "[::1]");

    /** The names that its certificate may have instead of the host in its URL. */
    default List<String> certificateNames() {
        return List.of();
    }

    /** Whether it runs in this process, and so need not prove a name. */
    default boolean isInProcess() {
        return false;
    }
}
