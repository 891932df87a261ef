package dev.natsbroker.broker.mqtt.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedQueryTest {

    private final List<CompletableFuture<Integer>> requests = new ArrayList<>();
    private final SharedQuery<Integer> query = new SharedQuery<>(() -> {
        requests.add(new CompletableFuture<>());
        return requests.get(requests.size() - 1);
    });

    @Test
    void shouldAnswerNobodyFromARequestThatIsOlderThanTheQuestion() {
        CompletableFuture<Integer> first = query.ask();
        List<CompletableFuture<Integer>> later = List.of(query.ask(), query.ask());

        requests.get(0).complete(1);
        requests.get(1).complete(2);

        assertThat(first).isCompletedWithValue(1);
        assertThat(later).allSatisfy(each -> assertThat(each).isCompletedWithValue(2));
        assertThat(requests).hasSize(2);
    }

    @Test
    void shouldGoOnAfterAFailure() {
        CompletableFuture<Integer> first = query.ask();
        CompletableFuture<Integer> second = query.ask();

        requests.get(0).completeExceptionally(new IllegalStateException());
        requests.get(1).complete(2);

        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedWithValue(2);
    }
}
