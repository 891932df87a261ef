package dev.natsbroker.spring.outbox;

class H2OutboxTest extends OutboxContract {
    @Override
    String url() {
        return "jdbc:h2:mem:outbox;LOCK_TIMEOUT=60000";
    }
}
