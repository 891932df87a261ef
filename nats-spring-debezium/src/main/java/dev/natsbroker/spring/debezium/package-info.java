/**
 * Publishes the changes of a database, which Debezium's engine reads, to streams.
 *
 * <p>Each instance of an application has a {@code ChangeSource} for each configured source. The one that holds the source's lock runs a {@code Capture}.
 * That hands each batch of the engine to the {@code ChangePublisher}, then saves the {@code Position}, and only then lets the database discard its log.
 * What differs between databases is behind {@code ChangeLog}. A {@code SourceWatch} in every instance tells health and meters how the source is doing.
 *
 * <p>Beside the engine, a {@code TableKeeper} looks for tables whose stream may differ from them, and runs a {@code Resync} for each.
 *
 * <table>
 *   <caption>What this module assumes of Debezium beyond its stable API. A source refuses another minor version than the tested one.</caption>
 *   <tr><th>assumption<th>test that would notice a change
 *   <tr><td>Each table and then its schema pass the incubating {@code TableMappingStorage}, and rows are built with what that returns.<td>{@code DecodingTest}
 *   <tr><td>A column of text keeps the log's text, and its converters work outside the connector.<td>{@code TrustedTypesTest}
 *   <tr><td>Only the log's decoder takes the columns of a table by their index.<td>{@code TrustedTypesTest}, {@code LargeValuesTest}
 *   <tr><td>A post-processor gets the decoder's own row with the marks for large values, and the connector's connection.<td>{@code LargeValuesTest}
 *   <tr><td>Offsets have the members in {@code PostgresLog}, and the engine goes on behind a commit.<td>{@code RecoveryTest}, {@code KilledEverythingTest}
 *   <tr><td>The key of a change is today's primary key or first unique index; that of a table which is gone has none.<td>{@code MigrationsTest}
 *   <tr><td>Schemas, post-processors and transforms give the same records outside an engine, and transforms see logical messages.<td>{@code ResyncTest}
 *   <tr><td>The snapshot leaves out a table for which its {@code SnapshotQuery} gives no query.<td>{@code PostgresDefaultsTest}
 * </table>
 */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.debezium;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
