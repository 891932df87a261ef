package dev.natsbroker.broker.jetstream.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SnapshotTurnsTest {
    private final SnapshotTurns turns = new SnapshotTurns();

    @Test
    void shouldServeAnotherAccountWhileOneHasTakenAllPlaces() {
        List<CompletableFuture<Boolean>> greedy =
                Stream.generate(() -> turns.await("A")).limit(40).toList();
        assertThat(greedy).filteredOn(CompletableFuture::isDone).hasSize(8);
        assertThatThrownBy(() -> turns.await("A")).hasMessageContaining("insufficient resources");

        assertThat(turns.await("B")).isDone();
        CompletableFuture<Boolean> second = turns.await("B");
        assertThat(second).isNotDone();
        Stream.of("A", "A", "A").forEach(turns::ended);

        assertThat(second).isDone();
        assertThat(greedy).filteredOn(CompletableFuture::isDone).isEqualTo(greedy.subList(0, 9));
    }
}
