package dev.natsbroker.spring.outbox;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("full")
@Tag("databases")
class PostgreSqlR2dbcOutboxTest extends R2dbcOutboxContract {
    @RegisterExtension
    static final DatabaseServer server = DatabaseServer.postgresql();

    @Override
    String url() {
        return server.url();
    }

    @Override
    String r2dbcUrl() {
        return url().replace("jdbc:postgresql://", "r2dbc:postgresql://test@").replace("?user=test", "");
    }
}
