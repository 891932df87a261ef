package dev.natsbroker.spring.core.connection;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class PreparationsTest {
    private final Preparations preparations = new Preparations(Duration.ofHours(1));

    @Test
    void shouldNotLetWorkWaitForItselfAfterNestedWork() {
        preparations.begin();

        var work = new FutureTask<>(
                () -> preparations.announce().accept(() -> {
                    preparations.announce().accept(preparations::await);
                    preparations.await();
                }),
                true);
        Thread.ofVirtual().start(work);

        assertThat(work).succeedsWithin(LIMIT);
    }
}
