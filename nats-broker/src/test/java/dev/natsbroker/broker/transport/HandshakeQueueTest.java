package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    private final Queue<Runnable> nextIteration = new ArrayDeque<>();
    private final HandshakeQueue queue = new HandshakeQueue(nextIteration::add);
    private final List<String> started = new ArrayList<>();

    @Test
    void shouldStartOneHandshakeInEachIterationInTheOrderOfArrival() {
        List.of("a", "b", "c").forEach(name -> queue.add(() -> started.add(name)));
        assertThat(started).containsExactly("a");

        nextIteration.remove().run();
        assertThat(started).containsExactly("a", "b");

        nextIteration.remove().run();
        nextIteration.remove().run();
        assertThat(started).containsExactly("a", "b", "c");
        assertThat(nextIteration).isEmpty();

        queue.add(() -> started.add("d"));
        assertThat(started).endsWith("d");
    }

    @Test
    void shouldContinueAfterAHandshakeHasFailedToStart() {
        Runnable failing = () -> {
            throw new IllegalStateException("no memory");
        };
        assertThatIllegalStateException().isThrownBy(() -> queue.add(failing));
        queue.add(() -> started.add("next"));

        nextIteration.remove().run();

        assertThat(started).containsExactly("next");
    }
}
