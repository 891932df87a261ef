package dev.natsbroker.spring.debezium.resync;

import dev.natsbroker.spring.debezium.catalog.CapturedTable;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Whether the stream is in step with one table. It is stored as JSON, so the names stay.
 *
 * @param shape what the catalog last said; null if the table does not exist, or is known only from a change
 * @param sample null before its first message
 * @param doubt why the stream may differ from the table; null if it is in step
 * @param request null if no resync is due
 */
public record TableState(
        @Nullable Shape shape,
        @Nullable Sample sample,
        @Nullable String doubt,
        @Nullable Request request) {
    public static final TableState UNKNOWN = new TableState(null, null, null, null);

    /**
     * The hashes of a {@link CapturedTable}.
     *
     * @param publication null while the first engine may yet create the publication
     */
    public record Shape(
            long oid, String definition, @Nullable String publication, String selection, String key) {
        static Shape of(CapturedTable table) {
            return new Shape(table.oid(), table.definition(), table.publication(), table.selection(), table.key());
        }

        Shape withoutPublication() {
            return new Shape(oid, definition, null, selection, key);
        }

        boolean hasPublicationOf(CapturedTable table) {
            return publication == null || publication.equals(table.publication());
        }
    }

    /**
     * A row that the stream has unless it was purged.
     *
     * @param subjects the subject of the table's messages, without its last token
     * @param key that token; null if no such row is known
     */
    public record Sample(String subjects, @Nullable String key) {}

    /** What a resync publishes. Each includes those before it. */
    public enum Scope {
        /** Nothing. */
        DRY_RUN,
        /** The corrections and deletes of the rows that the stream has. */
        STORED_ROWS,
        /** Also the rows that it lacks. */
        ALL_ROWS,
        /** Also those that it has. With the delete of an old key, a listener may have deleted the row that it had got under the new one. */
        EQUAL_ROWS
    }

    /**
     * A resync that is due or running.
     *
     * @param id changes with each new reason, since a resync that began before that proves nothing
     * @param failure why the last attempt has failed; otherwise null
     */
    public record Request(String id, Scope scope, @Nullable String failure) {}

    public boolean lacksKey() {
        return shape != null && shape.key().isEmpty();
    }

    public boolean isRequested(Request running) {
        return request != null && request.id().equals(running.id());
    }

    /** The resync of a table without a key repeats all rows, and listeners cannot recognize them. So an operator decides. */
    public TableState doubted(String reason, Scope scope) {
        return lacksKey() && request == null ? withoutRequest(reason) : requested(reason, scope);
    }

    public TableState requested(String reason, Scope scope) {
        Scope widest = request != null && request.scope().compareTo(scope) > 0 ? request.scope() : scope;
        return new TableState(shape, sample, reason, newRequest(widest));
    }

    /** A resync that is due reports the differences too, and rows without a key cannot be compared. */
    public TableState withDryRun() {
        return request != null || lacksKey() ? this : new TableState(shape, sample, doubt, newRequest(Scope.DRY_RUN));
    }

    private static Request newRequest(Scope scope) {
        return new Request(UUID.randomUUID().toString().substring(0, 13), scope, null);
    }

    public TableState withFailure(Request running, @Nullable String failure) {
        return isRequested(running)
                ? new TableState(shape, sample, doubt, new Request(running.id(), running.scope(), failure))
                : this;
    }

    public TableState withoutRequest(@Nullable String remainingDoubt) {
        return new TableState(shape, sample, remainingDoubt, null);
    }

    public TableState withSample(Sample newer) {
        return new TableState(shape, newer, doubt, request);
    }

    public TableState withoutSampleKey() {
        return sample == null ? this : withSample(new Sample(sample.subjects(), null));
    }

    TableState withShape(@Nullable Shape newer) {
        return new TableState(newer, sample, doubt, request);
    }
}
