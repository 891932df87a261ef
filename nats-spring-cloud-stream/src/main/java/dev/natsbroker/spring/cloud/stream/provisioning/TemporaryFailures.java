package dev.natsbroker.spring.cloud.stream.provisioning;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.ConnectionStoppedException;
import dev.natsbroker.spring.core.JetStreamFailures;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries provisioning requests after a slow response or during an election. Spring Cloud Stream would only retry after 30 seconds. */
public final class TemporaryFailures {

    private static final Logger log = LoggerFactory.getLogger(TemporaryFailures.class);
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofMillis(250);

    private TemporaryFailures() {}

    /** Runs {@code work}, which must be idempotent. Throws its last failure if that is not temporary or has lasted too long. */
    public static <T> T retry(Supplier<T> work) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return work.get();
            } catch (NatsException e) {
                if (!JetStreamFailures.isTemporary(e)
                        || e instanceof ConnectionStoppedException
                        || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                log.info("Retrying provisioning: {}", e.getMessage());
                pause(e);
            }
        }
    }

    private static void pause(NatsException failure) {
        try {
            Thread.sleep(PAUSE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure;
        }
    }
}
