package dev.natsbroker.spring.core;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

class CompletionsTest {
    private final Completions completions = new Completions(new ReplyThreads());

    private static List<StreamMessage> messages(int count, Executor continuations) {
        return IntStream.range(0, count)
                .mapToObj(i -> StreamMessage.of("s" + i, null, new byte[0], LIMIT, continuations))
                .toList();
    }

    private void endTogether(List<StreamMessage> messages) {
        messages.forEach(message -> completions.failure(message, new IllegalStateException()));
        completions.take().forEach(Completions.Group::start);
    }

    @Test
    void shouldCompleteTheRestOfAGroupWhileDependentActionsBlock() {
        List<StreamMessage> messages = messages(20, new ReplyThreads());
        CompletableFuture<Boolean> last = messages.get(19).result().handle((ack, failure) -> true);
        List<CompletableFuture<Boolean>> blocked = messages.subList(0, 19).stream()
                .map(message -> message.result().handle((ack, failure) -> last.join()))
                .toList();

        endTogether(messages);

        assertThat(blocked).allSatisfy(action -> assertThat(action).succeedsWithin(LIMIT));
    }

    @Test
    @Tag("full")
    void shouldCompleteInOrderOnAnExecutorWithoutThreads() {
        List<StreamMessage> messages = messages(PublishWindow.MAX, Runnable::run);
        List<String> completed = new ArrayList<>();
        messages.forEach(message -> message.result().exceptionally(failure -> {
            completed.add(message.subject());
            return null;
        }));

        endTogether(messages);

        assertThat(completed)
                .isEqualTo(messages.stream().map(StreamMessage::subject).toList());
    }

    @Test
    void shouldCompleteOnAnExecutorThatBlocksWhileItIsBusy() {
        SimpleAsyncTaskExecutor throttled = new SimpleAsyncTaskExecutor();
        throttled.setDaemon(true);
        throttled.setConcurrencyLimit(1);
        List<StreamMessage> messages = messages(3, throttled);

        endTogether(messages);

        assertThat(messages)
                .allSatisfy(message -> assertThat(message.result().handle((ack, failure) -> failure))
                        .succeedsWithin(LIMIT));
    }

    @Test
    void shouldCompleteAfterTheExecutorHasBeenShutDown() throws InterruptedException {
        List<StreamMessage> messages = messages(3, task -> {
            throw new RejectedExecutionException();
        });

        endTogether(messages);
        completions.awaitAll(LIMIT);

        assertThat(messages).allMatch(message -> message.result().isDone());
    }
}
