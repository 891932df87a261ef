package dev.natsbroker.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordChecksTest {
    private final ManualClock clock = new ManualClock(Instant.EPOCH);
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final PasswordChecks checks = new PasswordChecks(thread::add, 1, clock);
    private final Password wanted = hashOf("right");

    private static Password hashOf(String password) {
        return new Password(OpenBSDBCrypt.generate(password.toCharArray(), new byte[16], 4));
    }

    private CompletableFuture<Boolean> offer(String password) {
        return offer(wanted, password, "A", "here");
    }

    private CompletableFuture<Boolean> offer(Password hash, String password, String account, String address) {
        return checks.matches(hash, password, account, address, new LoginAttempt())
                .toCompletableFuture();
    }

    private void run(int tasks) {
        for (int i = 0; i < tasks; i++) {
            thread.remove().run();
        }
    }

    private void verify() {
        offer("right");
        run(2);
    }

    @Test
    void shouldHashTheRightPasswordOnceAndAWrongOneEachTime() {
        List<CompletableFuture<Boolean>> crowd = List.of(offer("right"), offer(wanted, "right", "A", "there"));
        List<CompletableFuture<Boolean>> wrong = List.of(offer("wrong"), offer("wrong"));

        run(2);

        assertThat(crowd).allMatch(each -> each.getNow(false));
        assertThat(offer("right")).isCompletedWithValue(true);
        assertThat(wrong.get(0)).isCompletedWithValue(false);
        assertThat(wrong.get(1)).isNotDone();
    }

    @Test
    void shouldNotAcceptAVerifiedPasswordForAnotherHash() {
        verify();

        CompletableFuture<Boolean> outdated = offer(hashOf("new"), "right", "A", "here");
        run(1);

        assertThat(outdated).isCompletedWithValue(false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"account", "user", "address", "password"})
    void shouldGiveTheSecondTurnToAnother(String level) {
        for (int i = 0; i < 5; i++) {
            switch (level) {
                case "account" -> offer(hashOf("user" + i), "wrong", "B", "here");
                case "user" -> offer(hashOf("other"), "wrong" + i, "A", "address" + i);
                case "address" -> offer(wanted, "wrong" + i, "A", "there");
                default -> offer("outdated");
            }
        }

        CompletableFuture<Boolean> right = offer("right");
        run(2);

        assertThat(right).isCompletedWithValue(true);
    }

    @Test
    void shouldHashAPasswordLastThatHasFailedBefore() {
        offer("outdated");
        run(2);
        CompletableFuture<Boolean> again = offer("outdated");
        CompletableFuture<Boolean> right = offer("right");

        run(1);
        assertThat(right).isCompletedWithValue(true);
        assertThat(again).isNotDone();

        run(1);
        assertThat(again).isCompletedWithValue(false);
    }

    @Test
    void shouldNotHashForAConnectionThatHasGone() {
        LoginAttempt gone = new LoginAttempt();
        checks.matches(wanted, "wrong", "A", "here", gone);
        CompletableFuture<Boolean> right = offer("right");

        gone.abandon();
        run(1);

        assertThat(right).isCompletedWithValue(true);
    }

    @Test
    void shouldAdmitAtOnceBesideAnyNumberWithAnOutdatedPassword() {
        verify();

        IntStream.range(0, 2 * VerifiedPassword.GUESSES_MAX).forEach(i -> offer("outdated"));

        assertThat(offer("right")).isCompletedWithValue(true);
    }

    @Test
    void shouldNotTellGuessesApartFasterThanItHashes() {
        verify();
        IntStream.range(0, 2 * VerifiedPassword.GUESSES_MAX).forEach(i -> offer("guess" + i));

        CompletableFuture<Boolean> guessed = offer("right");
        List<CompletableFuture<Boolean>> elsewhere =
                List.of(offer(wanted, "right", "A", "there"), offer(wanted, "right", "A", "there"));
        run(3);

        assertThat(guessed).isNotDone();
        assertThat(elsewhere).allMatch(each -> each.getNow(false));
        assertThat(offer("right")).as("one guess has been hashed").isDone();
        IntStream.range(0, 10).forEach(i -> offer("further" + i));
        assertThat(offer("right")).isNotDone();
        clock.advance(VerifiedPassword.PERIOD);
        assertThat(offer("right")).isCompletedWithValue(true);
    }
}
