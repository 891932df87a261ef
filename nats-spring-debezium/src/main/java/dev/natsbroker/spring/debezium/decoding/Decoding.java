package dev.natsbroker.spring.debezium.decoding;

import java.util.Map;

/** Installs this package in a connector. */
public final class Decoding {
    /** The properties that do so. */
    public static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("memory.management.tables.class", TableStorage.class.getName()),
            Map.entry("memory.management.schemas.class", SchemaStorage.class.getName()),
            // A query then gives the same text as the log. The driver would take an infinite interval for zero.
            Map.entry("database.binaryTransfer", "false"),
            Map.entry("database.datatype.interval", "org.postgresql.util.PGobject"));

    private Decoding() {}
}
