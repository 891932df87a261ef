package dev.natsbroker.spring.client.producer;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.core.ReplyThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

class CompletionsTest {
    private final Completions completions = new Completions(new ReplyThreads());

    private record Caller(String subject, Executor continuations, CompletableFuture<PublishOutcome> result) {}

    private static List<Caller> messages(int count, Executor continuations) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Caller("s" + i, continuations, new CompletableFuture<>()))
                .toList();
    }

    private void endTogether(List<Caller> callers) {
        for (Caller caller : callers) {
            StreamMessage message = new StreamMessage(caller.subject, null, new byte[0], Timeouts.of(LIMIT));
            Consumer<PublishOutcome> fail = outcome -> caller.result.completeExceptionally(new IllegalStateException());
            completions.add(new PublishCall(message, 0, caller.continuations, fail), PublishFailure.NO_ANSWER);
        }
        completions.take().forEach(Completions.Group::start);
    }

    @Test
    void shouldCompleteTheRestOfAGroupWhileDependentActionsBlock() {
        List<Caller> messages = messages(20, new ReplyThreads());
        CompletableFuture<Boolean> last = messages.get(19).result().handle((ack, failure) -> true);
        List<CompletableFuture<Boolean>> blocked = messages.subList(0, 19).stream()
                .map(message -> message.result().handle((ack, failure) -> last.join()))
                .toList();

        endTogether(messages);

        assertThat(blocked).allSatisfy(action -> assertThat(action).succeedsWithin(LIMIT));
    }

    @Test
    @Tag("full")
    void shouldCompleteInOrderOnAnExecutorWithoutThreads() throws InterruptedException {
        List<Caller> messages = messages(PublishWindow.MAX, Runnable::run);
        List<String> completed = new ArrayList<>();
        messages.forEach(message -> message.result().exceptionally(failure -> {
            completed.add(message.subject());
            return null;
        }));

        endTogether(messages);
        completions.awaitAll(LIMIT);

        assertThat(completed).isEqualTo(messages.stream().map(Caller::subject).toList());
    }

    @Test
    @Tag("full")
    void shouldLetAnActionOnAnExecutorWithoutThreadsWaitForALaterOutcome() {
        List<Caller> messages = messages(2, Runnable::run);
        CompletableFuture<Boolean> second = messages.get(1).result().handle((ack, failure) -> true);
        CompletableFuture<Boolean> first = messages.get(0).result().handle((ack, failure) -> second.join());

        endTogether(messages);

        assertThat(first).succeedsWithin(LIMIT);
    }

    @Test
    void shouldCompleteOnAnExecutorThatBlocksWhileItIsBusy() {
        SimpleAsyncTaskExecutor throttled = new SimpleAsyncTaskExecutor();
        throttled.setDaemon(true);
        throttled.setConcurrencyLimit(1);
        List<Caller> messages = messages(3, throttled);

        endTogether(messages);

        assertThat(messages)
                .allSatisfy(message -> assertThat(message.result().handle((ack, failure) -> failure))
                        .succeedsWithin(LIMIT));
    }

    @Test
    void shouldCompleteAfterTheExecutorHasBeenShutDown() throws InterruptedException {
        List<Caller> messages = messages(3, task -> {
            throw new RejectedExecutionException();
        });

        endTogether(messages);
        completions.awaitAll(LIMIT);

        assertThat(messages).allMatch(message -> message.result().isDone());
    }
}
