package dev.natsbroker.spring.debezium;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** For tests that ask the database as a source does, without the time that an application takes to start. */
abstract class CatalogFixture extends PostgresFixture {
    /** @param properties of Debezium, as {@code name=value}; the publication is called {@code pub} */
    PostgresDatabase source(String... properties) {
        Map<String, String> given = new HashMap<>(Map.of("publication.name", "pub"));
        Stream.concat(Instance.reading(postgres, name, name).stream(), Stream.of(properties))
                .filter(Objects::nonNull)
                .map(each -> each.replace("nats.sources." + name + ".properties.", "")
                        .split("=", 2))
                .forEach(each -> given.put(each[0], each[1]));
        return new PostgresDatabase(name, new EngineProperties(name, given));
    }

    /** One by one, as {@code VACUUM} needs it. */
    void run(@Nullable String statements) {
        if (statements != null) {
            Stream.of(statements.split(";", -1)).forEach(jdbc::execute);
        }
    }

    void createSlot() {
        run("SELECT pg_create_logical_replication_slot('nats_" + name + "', 'pgoutput')");
    }

    /** Returns the property for a new user, who may replicate and nothing else. */
    String createUser() {
        run("CREATE ROLE " + name + " LOGIN REPLICATION");
        return "database.user=" + name;
    }
}
