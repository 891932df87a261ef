package dev.natsbroker.spring.core.connection;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PreparationsTest {
    private final Preparations preparations = new Preparations(Duration.ofHours(1));

    @Test
    void shouldNotLetWorkWaitForItselfAfterNestedWork() {
        preparations.begin();

        assertTimeoutPreemptively(
                LIMIT,
                () -> preparations.announce().accept(() -> {
                    preparations.announce().accept(preparations::await);
                    preparations.await();
                }));
    }
}
