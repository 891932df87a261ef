package dev.natsbroker.spring.outbox;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("full")
@Tag("databases")
class MySqlCaughtDeadlockTest extends CaughtDeadlockContract {
    @RegisterExtension
    static final DatabaseServer server = DatabaseServer.mysql();

    @Override
    String url() {
        return server.url();
    }
}
