package dev.natsbroker.app.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A run ends or fails at each of its requests in turn. */
@Tag("full")
class InterruptedMigrationTest extends TwoSystems {

    /** The command catches no error, so it sends nothing more, as if it was killed. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    @Test
    void shouldCompleteAfterBeingKilledAtAnyRequest() {
        boolean wasKilled = true;
        for (int request = 1; wasKilled; request++) {
            String stream = prepare(request);
            try {
                wasKilled = !move(stream, request, new Killed());
            } catch (Killed expected) {
                long onOld = old.publish(stream + ".a", "between");
                assertThat(onOld > 0 && ours.publish(stream + ".a", "between") > 0)
                        .as("both accept writes")
                        .isFalse();
            }

            assertThat(move(stream, 0, new Killed())).as(stream).isTrue();

            assertCopied(stream);
            assertThat(isPaused(ours, stream)).isFalse();
        }
    }

    @Test
    void shouldLeaveExactlyOneSideInServiceWhenAnyRequestIsRejected() {
        boolean hasMoved = false;
        for (int request = 2; !hasMoved; request++) {
            String stream = prepare(request);

            hasMoved = move(stream, request, new MigrationException("rejected", 1));

            boolean isOld = old.publish(stream + ".a", "after") == 3;
            assertThat(ours.publish(stream + ".a", "after")).as(stream).isEqualTo(isOld ? 0 : 3);
            assertThat(isPaused(old, stream)).isEqualTo(!isOld);
        }
    }

    private String prepare(int number) {
        String stream = "S" + number;
        old.stream(stream, ",'retention':'interest','storage':'memory'");
        old.consumer(stream, "C", "");
        old.fill(stream + ".a", 2);
        return stream;
    }

    private static boolean isPaused(TestSystem system, String stream) {
        return system.call("CONSUMER.INFO." + stream + ".C", "{}")
                .path("paused")
                .asBoolean(false);
    }

    private boolean move(String stream, int failingRequest, Throwable failure) {
        AtomicInteger countdown = new AtomicInteger(failingRequest);
        return new AccountMigration(
                        failing(old, countdown, failure),
                        failing(ours, countdown, failure),
                        MigrateOptions.parse(arguments("--stream", stream)),
                        new PrintStream(OutputStream.nullOutputStream()),
                        new ReentrantLock())
                .run();
    }

    private static ApiClient failing(TestSystem system, AtomicInteger countdown, Throwable failure) {
        Object connection = Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    if (method.getName().startsWith("request") && countdown.decrementAndGet() == 0) {
                        throw failure;
                    }
                    return method.invoke(system.connection, arguments);
                });
        return new ApiClient(system.url, (Connection) connection, "$JS.API.");
    }
}
