package dev.natsbroker.broker.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.LoginProof;
import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CalloutQueueTest {
    private static final AuthResult NO = new AuthResult.Rejected("the service says no");

    private final ManualClock clock = new ManualClock(Instant.EPOCH);
    private final CalloutQueue queue = new CalloutQueue(clock, Runnable::run);
    private final Map<String, CompletableFuture<AuthResult>> sent = new LinkedHashMap<>();

    @BeforeEach
    void fill() {
        for (int i = 0; i < CalloutQueue.OPEN_MAX; i++) {
            add("open" + i, "open" + i);
        }
    }

    private CompletableFuture<AuthResult> add(String login, String request) {
        return queue.add(
                        new LoginProof.Callout(login, null, ""),
                        () -> sent.computeIfAbsent(request, name -> new CompletableFuture<>()))
                .toCompletableFuture();
    }

    private void answerAll() {
        List.copyOf(sent.values()).forEach(answer -> answer.complete(NO));
    }

    @Test
    void shouldSendARequestWhenAnEarlierOneIsAnswered() {
        add("alice", "first");
        assertThat(sent).doesNotContainKey("first");

        answerAll();

        assertThat(sent).containsKey("first");
    }

    @Test
    void shouldSendOnlyTheNewestRequestAboutALogin() {
        add("alice", "first");
        add("alice", "second");

        answerAll();

        assertThat(sent).containsKey("second").doesNotContainKey("first");
    }

    @Test
    void shouldRejectThoseWhoseTurnComesTooLate() {
        CompletableFuture<AuthResult> answer = add("alice", "first");
        clock.advance(CalloutQueue.WAIT_MAX.plusSeconds(1));

        answerAll();

        assertThat(sent).doesNotContainKey("first");
        assertThat(answer.getNow(null)).isInstanceOf(AuthResult.Rejected.class);
    }
}
