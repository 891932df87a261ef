package dev.natsbroker.spring.outbox;

/** On H2. The other databases run these tests with the {@link OutboxContract}, so that each server starts only once. */
class ReleasedTablesTest extends ReleasedTablesContract {
    @Override
    String url() {
        return "jdbc:h2:mem:released;LOCK_TIMEOUT=60000";
    }
}
