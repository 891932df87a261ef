/**
 * What PostgreSQL's catalog says about the tables of a source.
 *
 * <p>The {@code CatalogReader} copies it into a {@code Schema}, and the {@code Selection} says what the connector takes from that. The checks and the
 * {@code Fingerprints} are functions of those two. Only the {@code DefaultPublication} writes.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.debezium.catalog;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
