package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.debezium.StateStore.Stored;
import dev.natsbroker.spring.debezium.resync.StreamReader;
import dev.natsbroker.spring.debezium.resync.StreamReader.Page;
import dev.natsbroker.spring.debezium.resync.TableStates;
import dev.natsbroker.spring.support.Denials;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the other sources that publish a table with the same prefixes. A message does not name its server, so only their positions show them. Calls block. */
final class SharedSubjects {
    private static final Logger log = LoggerFactory.getLogger(SharedSubjects.class);

    private SharedSubjects() {}

    /** Their {@link Position#origin origins}. Unlike a listing of keys, this needs no permission to create a consumer. */
    static List<String> originsBeside(Source source, String table) {
        return new StreamReader(source.jetStream(), StateStore.JSON)
                        .subjects("KV_" + StateStore.BUCKET, "$KV." + StateStore.BUCKET + ".*", Page.BEFORE_FIRST)
                        .subjects()
                        .stream()
                        .map(subject -> subject.substring(subject.lastIndexOf('.') + 1))
                        .filter(other -> !other.equals(source.name()))
                        .map(other -> originOf(other, source, table))
                        .filter(Objects::nonNull)
                        .toList();
    }

    private static @Nullable String originOf(String other, Source source, String table) {
        StateStore store = source.store().of(other);
        Stored stored;
        try {
            stored = store.read();
        } catch (NatsException e) {
            if (source.jetStream().execute(connection -> Denials.wasRequestDenied(connection, other))) {
                return null; // a user may be restricted to the keys of its own source
            }
            throw e;
        }
        String origin = stored == null ? "" : stored.state().position().origin();
        if (!origin.endsWith(
                " " + source.settings().subjectPrefix() + "." + source.engine().get("topic.prefix") + ".>")) {
            return null;
        }
        TableStates states = store.tables().read(); // release 0.5.0 stores none
        if (!states.epoch().isEmpty() && !states.tables().containsKey(table)) {
            return null;
        }
        log.warn(
                "Source '{}' removes no row of {} that may be from source '{}'; give each its own topic.prefix, or, if that source is gone, delete its key in the bucket '{}' and resync",
                source.name(),
                table,
                other,
                StateStore.BUCKET);
        return origin;
    }
}
