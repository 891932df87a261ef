package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.outbox.TableNames;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Reads the names of the outbox's tables from its properties, and from those of the tools that manage the application's own tables. */
final class OutboxTableNames {
    private static final List<String> SCHEMA_PROPERTIES = List.of(
            "spring.flyway.default-schema",
            "spring.flyway.schemas",
            "spring.liquibase.default-schema",
            "spring.jpa.properties.hibernate.default-schema");

    private OutboxTableNames() {}

    static TableNames of(OutboxProperties properties, Environment environment) {
        Binder binder = Binder.get(environment);
        List<String> fallbacks = SCHEMA_PROPERTIES.stream()
                .flatMap(property -> firstValue(binder, property))
                .map(schema -> schema.replaceAll("^[\"`]|[\"`]$", "")) // Hibernate takes a name in quotes
                .filter(StringUtils::hasText)
                .distinct()
                .toList();
        String schema = properties.getSchema();
        return new TableNames(StringUtils.hasText(schema) ? schema : null, properties.getTablePrefix(), fallbacks);
    }

    private static Stream<String> firstValue(Binder binder, String property) {
        return binder.bind(property, Bindable.listOf(String.class)).orElse(List.of()).stream()
                .limit(1);
    }
}
