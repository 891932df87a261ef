package dev.natsbroker.spring.outbox.table;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;

/** Where a connection leads. */
public record Location(
        String url,
        @Nullable String user,
        @Nullable String catalog,
        @Nullable String schema) {

    /** Costs statements, unlike {@link #urlOf}. */
    public static Location of(Connection connection) throws SQLException {
        return new Location(
                urlOf(connection),
                connection.getMetaData().getUserName(),
                connection.getCatalog(),
                connection.getSchema());
    }

    public static Location of(Tables tables) {
        return tables.autoCommit(
                jdbc -> Objects.requireNonNull(jdbc.execute((ConnectionCallback<Location>) Location::of)));
    }

    public static String urlOf(Connection connection) throws SQLException {
        return String.valueOf(connection.getMetaData().getURL());
    }

    /** The URL without login and parameters, which may have a password. */
    public static String shown(String url) {
        return url.replaceFirst("//[^/]*@", "//").replaceFirst("[?;(].*", "");
    }
}
