package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.spring.outbox.Backlog;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.outbox.OutboxRows;
import dev.natsbroker.spring.outbox.ParkedMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * Actuator endpoint for the outbox's parked rows: {@code GET /actuator/natsoutbox} lists them by database, and {@code POST
 * /actuator/natsoutbox/<database>/<id>} takes {@code {"action": "retry"}} or {@code discard}.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@Endpoint(id = "natsoutbox")
public final class NatsOutboxEndpoint {

    private static final int DEFAULT_LIMIT = 100;

    private final JdbcOutbox outbox;

    /** Creates an endpoint for an outbox. */
    public NatsOutboxEndpoint(JdbcOutbox outbox) {
        this.outbox = outbox;
    }

    /**
     * Describes {@code default} and the database of each tenant.
     *
     * @param limit how many parked rows of each to list, the oldest first; 100 if null
     */
    @ReadOperation
    public Map<String, DatabaseDescriptor> databases(@Nullable Integer limit) {
        int most = Objects.requireNonNullElse(limit, DEFAULT_LIMIT);
        if (most < 0) {
            throw invalid("The limit is " + most + ", but must be 0 or more");
        }
        Map<String, DatabaseDescriptor> all = new LinkedHashMap<>();
        outbox.databases().forEach((name, rows) -> all.put(name, DatabaseDescriptor.of(rows, most)));
        outbox.unavailableTenants().forEach((name, cause) -> all.put(name, DatabaseDescriptor.of(cause)));
        return all;
    }

    /**
     * Retries or discards a parked row.
     *
     * @throws InvalidEndpointRequestException if there is no such database, action or parked row
     */
    @WriteOperation
    public void resolve(@Selector String database, @Selector long id, String action) {
        Map<String, OutboxRows> databases = outbox.databases();
        OutboxRows rows = databases.get(database);
        if (rows == null) {
            throw invalid("Database '" + database + "' is not one of " + databases.keySet());
        }
        boolean isFound = switch (action.toLowerCase(Locale.ROOT)) {
            case "retry" -> rows.retry(id);
            case "discard" -> rows.discard(id);
            default -> throw invalid("Action '" + action + "' is not one of retry and discard");
        };
        if (!isFound) {
            throw invalid("Database '" + database + "' has no parked row with the id " + id);
        }
    }

    private static InvalidEndpointRequestException invalid(String reason) {
        return new InvalidEndpointRequestException(reason, reason);
    }

    /**
     * The outbox in one database.
     *
     * @param backlog number and age of its rows; null if it cannot be read
     * @param parked the oldest parked rows, without their payloads
     * @param error why it cannot be read; otherwise null
     */
    public record DatabaseDescriptor(
            @Nullable Backlog backlog,
            List<ParkedMessage> parked,
            @Nullable String error) {

        static DatabaseDescriptor of(OutboxRows rows, int limit) {
            try {
                return new DatabaseDescriptor(rows.backlog(), rows.parked(limit), null);
            } catch (RuntimeException e) {
                return of(e);
            }
        }

        static DatabaseDescriptor of(RuntimeException failure) {
            return new DatabaseDescriptor(null, List.of(), String.valueOf(failure.getMessage()));
        }
    }
}
