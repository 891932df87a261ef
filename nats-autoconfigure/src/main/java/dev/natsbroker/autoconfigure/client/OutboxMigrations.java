package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.outbox.TableNames;
import dev.natsbroker.spring.outbox.table.TableScript;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.integration.spring.Customizer;
import liquibase.integration.spring.SpringLiquibase;
import org.flywaydb.core.api.CoreMigrationType;
import org.flywaydb.core.api.Location;
import org.flywaydb.core.api.MigrationVersion;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.core.api.migration.Context;
import org.flywaydb.core.api.migration.JavaMigration;
import org.flywaydb.core.extensibility.MigrationType;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.flyway.autoconfigure.FlywayConfigurationCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Has Flyway and Liquibase create the outbox's tables with the application's names. */
final class OutboxMigrations {
    private OutboxMigrations() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({FlywayConfigurationCustomizer.class, JavaMigration.class})
    static class WithFlyway {

        @Bean
        FlywayConfigurationCustomizer natsOutboxFlywayCustomizer(TableNames names) {
            return flyway -> replaceScript(flyway, names);
        }

        /** With the default prefix and no schema, the script itself is right: Flyway runs it in its default schema. */
        private static void replaceScript(FluentConfiguration flyway, TableNames names) {
            Location[] others = Arrays.stream(flyway.getLocations())
                    .filter(location -> !location.getDescriptor().contains(TableScript.RESOURCES))
                    .toArray(Location[]::new);
            boolean isRenamed = names.schema() != null || !names.prefix().equals(TableNames.DEFAULT.prefix());
            if (isRenamed && others.length < flyway.getLocations().length) {
                flyway.locations(others)
                        .javaMigrations(Stream.concat(
                                        Arrays.stream(flyway.getJavaMigrations()),
                                        Stream.of(new RenamedScript(new TableNames(names.schema(), names.prefix()))))
                                .toArray(JavaMigration[]::new));
            }
        }
    }

    /** It has the description and the type of {@code R__nats_outbox.sql}, so that a history with either validates with the other. */
    private record RenamedScript(TableNames names) implements JavaMigration {
        @Override
        public @Nullable MigrationVersion getVersion() {
            return null;
        }

        @Override
        public String getDescription() {
            return "nats outbox";
        }

        @Override
        public MigrationType getType() {
            return CoreMigrationType.SQL;
        }

        @Override
        public Integer getChecksum() {
            return TableScript.checksum(names.lookup());
        }

        @Override
        public boolean canExecuteInTransaction() {
            return true;
        }

        @Override
        public void migrate(Context context) throws SQLException {
            new TableScript(context.getConnection(), names.lookup()).run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({SpringLiquibase.class, Customizer.class})
    static class WithLiquibase {

        @Bean
        static BeanPostProcessor natsOutboxLiquibasePostProcessor(ObjectProvider<TableNames> names) {
            return new ChangelogParameters(names);
        }
    }

    /** Adds the parameters through a customizer, because those that the application has set cannot be read. */
    private record ChangelogParameters(ObjectProvider<TableNames> names) implements BeanPostProcessor {
        /** Liquibase may also migrate databases of other kinds, which have no outbox. */
        private static final List<String> DATABASES = List.of("postgresql", "mysql", "mariadb", "h2");

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof SpringLiquibase migration) {
                Customizer<Liquibase> own = migration.getCustomizer();
                migration.setCustomizer(liquibase -> {
                    addTo(liquibase);
                    if (own != null) {
                        own.customize(liquibase);
                    }
                });
            }
            return bean;
        }

        private void addTo(Liquibase liquibase) {
            if (DATABASES.contains(liquibase.getDatabase().getShortName())
                    && liquibase.getDatabase().getConnection() instanceof JdbcConnection connection) {
                try {
                    new TableScript(
                                    connection.getUnderlyingConnection(),
                                    names.getObject().lookup())
                            .changelogParameters()
                            .forEach(liquibase::setChangeLogParameter);
                } catch (SQLException e) {
                    throw new NatsException("The outbox cannot look for its tables: " + e.getMessage(), e);
                }
            }
        }
    }
}
