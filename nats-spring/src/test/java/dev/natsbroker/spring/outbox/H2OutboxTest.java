package dev.natsbroker.spring.outbox;

import org.junit.jupiter.api.Tag;

@Tag("full")
class H2OutboxTest extends OutboxContract {
    @Override
    String url() {
        return "jdbc:h2:mem:outbox;LOCK_TIMEOUT=60000";
    }
}
