package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.table.TableLookup;
import java.util.List;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The names of the tables of outbox and inbox. A schema, which in MySQL is a database, is looked for as it is written, and then in the case that
 * the database gives to names without quotes.
 *
 * @param schema the schema that has the tables; if null, they are looked for in the connection's default schema, and then in
 *     {@code fallbackSchemas}
 * @param prefix what stands before {@code outbox}, {@code outbox_lease} and {@code inbox}
 * @param fallbackSchemas the schemas that the application's other tools use; tables that are found nowhere are created in the first
 * @since 0.5.0
 */
public record TableNames(@Nullable String schema, String prefix, List<String> fallbackSchemas) {
    private static final Pattern SCHEMA = Pattern.compile("[\\p{L}\\p{N}_$-]{1,63}");

    /** The prefix {@code nats_}, in the connection's default schema. */
    public static final TableNames DEFAULT = new TableNames(null, "nats_");

    /** Checks the names. */
    public TableNames {
        if (schema != null && !SCHEMA.matcher(schema).matches()) {
            throw new IllegalArgumentException("The outbox's schema is '" + schema
                    + "', but must be 1 to 63 letters, digits, '_', '$' or '-', without quotes");
        }
        if (!TableLookup.isPrefix(prefix)) {
            throw new IllegalArgumentException("The outbox's table prefix is '" + prefix
                    + "', but must be up to 51 ASCII letters, digits or '_', and not begin with a digit");
        }
        fallbackSchemas = List.copyOf(fallbackSchemas);
    }

    /** Creates names without fallback schemas. */
    public TableNames(@Nullable String schema, String prefix) {
        this(schema, prefix, List.of());
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public TableLookup lookup() {
        return new TableLookup(schema, prefix, fallbackSchemas);
    }
}
