package dev.natsbroker.spring.listener;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.NatsClock;
import java.lang.Thread.State;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HandlerSlotsTest {
    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final HandlerSlots slots = new HandlerSlots("a", 1, null, NatsClock.system());
    private final List<String> handled = new CopyOnWriteArrayList<>();

    private void run(String subject, CompletableFuture<Void> result) {
        slots.run(
                () -> {
                    handled.add(subject);
                    return result;
                },
                rejected -> handled.add("rejected"),
                subject);
    }

    @Test
    void shouldHandleNothingThatGetsItsSlotByAStop() throws Exception {
        // given: one message is in work, and the receiving thread waits with the next
        slots.open();
        CompletableFuture<Void> first = new CompletableFuture<>();
        run("first", first);
        Thread receiver = new Thread(() -> run("second", CompletableFuture.completedFuture(null)));
        receiver.start();
        await().until(() -> receiver.getState() == State.WAITING);

        // when
        slots.refuse();
        first.cancel(true);
        receiver.join();

        // then
        assertThat(handled).containsExactly("first");
        assertThat(log.lines())
                .containsExactly(
                        "Listener 'a' was stopped before it could handle a message on 'second' that had arrived;"
                                + " it is lost");

        // and: the next start has all slots
        slots.open();
        run("third", CompletableFuture.completedFuture(null));
        assertThat(handled).containsExactly("first", "third");
    }
}
