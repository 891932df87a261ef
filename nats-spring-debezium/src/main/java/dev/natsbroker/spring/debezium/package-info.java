/**
 * Publishes the changes of a database, which Debezium's engine reads, to streams.
 *
 * <p>Each instance of an application has a {@code ChangeSource} for each configured source. The one that holds the source's lock runs a {@code Capture}.
 * That hands each batch of the engine to the {@code ChangePublisher}, then saves the {@code Position}, and only then lets the database discard its log.
 * What differs between databases is behind {@code ChangeLog}. A {@code SourceWatch} in every instance tells health and meters how the source is doing.
 *
 * <p>Beside the engine, a {@code TableKeeper} looks for tables whose stream may differ from them, and runs a {@code Resync} for each.
 */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.debezium;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
