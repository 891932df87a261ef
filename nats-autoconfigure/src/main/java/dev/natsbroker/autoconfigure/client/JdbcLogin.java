package dev.natsbroker.autoconfigure.client;

import io.r2dbc.spi.ConnectionFactoryOptions;
import io.r2dbc.spi.Option;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.util.ClassUtils;

/** Where and as whom the relay connects. */
record JdbcLogin(
        String url, @Nullable String user, @Nullable String password) {
    private static final List<String> WRAPPING_DRIVERS = List.of("pool", "proxy");

    /** Translates the settings of R2DBC, or fails if JDBC might then connect elsewhere or with less protection. */
    static JdbcLogin of(ConnectionFactoryOptions options) {
        return new JdbcLogin(urlOf(options), value(options, "user"), value(options, "password"));
    }

    private static String urlOf(ConnectionFactoryOptions options) {
        List<String> scheme = Stream.of(value(options, "driver"), value(options, "protocol"))
                .filter(Objects::nonNull)
                .flatMap(part -> Stream.of(part.split(":")))
                .filter(part -> !part.isEmpty() && !WRAPPING_DRIVERS.contains(part))
                .toList();
        String name = String.join(":", scheme);
        return switch (name) {
            case "h2:mem", "h2:file" ->
                "jdbc:" + name + ":" + value(options, "database") + prefixed(";", value(options, "options"));
            case "postgresql", "postgres" ->
                "jdbc:postgresql://" + address(options)
                        + prefixed("?currentSchema=", value(options, "schema", "currentSchema"));
            case "mysql", "mariadb" -> "jdbc:" + mysqlScheme(name) + "://" + address(options);
            default -> throw notDerived("there is no JDBC URL for r2dbc:" + name);
        };
    }

    /** Either driver works with either server. */
    private static String mysqlScheme(String preferred) {
        return Stream.of(preferred, "mariadb", "mysql")
                .filter(scheme -> isPresent(driverOf("jdbc:" + scheme + "://")))
                .findFirst()
                .orElse(preferred);
    }

    private static String address(ConnectionFactoryOptions options) {
        String mode = value(options, "sslMode", "sslmode");
        if (Boolean.parseBoolean(value(options, "ssl")) || (mode != null && !mode.matches("(?i)(disable|prefer).*"))) {
            throw notDerived("the settings for TLS differ between the drivers");
        }
        String host = value(options, "host");
        if (host == null) {
            throw notDerived("the R2DBC settings name no host");
        }
        return host + prefixed(":", value(options, "port")) + "/" + prefixed("", value(options, "database"));
    }

    private static String prefixed(String prefix, @Nullable String value) {
        return value == null ? "" : prefix + value;
    }

    /** The value of the first of these options that is set. */
    private static @Nullable String value(ConnectionFactoryOptions options, String... names) {
        return Stream.of(names)
                .map(name -> options.getValue(Option.valueOf(name)))
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .findFirst()
                .orElse(null);
    }

    static InvalidNatsPropertiesException notDerived(String reason) {
        return NatsOutboxAutoConfiguration.unusable("the relay needs JDBC, and " + reason
                + "; set spring.datasource.url, username and password for the same database");
    }

    /** The class of the JDBC driver, which must be present. */
    String driver() {
        String driver = driverOf(url);
        if (driver == null || !isPresent(driver)) {
            throw NatsOutboxAutoConfiguration.unusable("the relay needs JDBC beside R2DBC; add "
                    + (driver == null ? "spring.datasource.driver-class-name" : "the driver " + driver));
        }
        return driver;
    }

    private static @Nullable String driverOf(String url) {
        return DatabaseDriver.fromJdbcUrl(url).getDriverClassName();
    }

    private static boolean isPresent(@Nullable String type) {
        return type != null && ClassUtils.isPresent(type, null);
    }

    /** Omits the URL and the password. */
    @Override
    public String toString() {
        return "JdbcLogin[" + user + "]";
    }
}
