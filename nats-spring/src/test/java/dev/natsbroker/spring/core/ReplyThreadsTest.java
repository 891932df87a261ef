package dev.natsbroker.spring.core;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReplyThreadsTest {
    private static final int BLOCKED = 60;

    private final ReplyThreads threads = new ReplyThreads();

    @Test
    void shouldGoOnWhenAllThreadsAreBlocked() throws Exception {
        // given tasks that wait for one that comes after them
        CountDownLatch last = new CountDownLatch(1);
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        for (int i = 0; i < BLOCKED; i++) {
            waiting.add(CompletableFuture.runAsync(() -> await(last), threads));
        }

        // when
        threads.execute(last::countDown);

        // then
        CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new)).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldStartThreadsWithTheClassLoaderButNoValueOfTheCaller() throws Exception {
        ClassLoader classes = new ClassLoader(getClass().getClassLoader()) {};
        InheritableThreadLocal<String> tenant = new InheritableThreadLocal<>();
        FutureTask<List<Object>> seen =
                new FutureTask<>(() -> List.of(Thread.currentThread().getContextClassLoader(), "" + tenant.get()));
        Thread caller = Thread.ofPlatform().unstarted(() -> {
            tenant.set("first");
            threads.execute(seen);
        });
        caller.setContextClassLoader(classes);

        caller.start();

        assertThat(seen.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).containsExactly(classes, "null");
    }

    @Test
    void shouldNotMakeAPlatformThreadForEachTaskOfABurst() throws Exception {
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        int tasks = 100_000;
        CountDownLatch done = new CountDownLatch(tasks);
        for (int i = 0; i < tasks; i++) {
            threads.execute(() -> {
                used.add(Thread.currentThread());
                done.countDown();
            });
        }
        assertThat(done.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(used)
                .allMatch(Thread::isDaemon)
                .filteredOn(thread -> !thread.isVirtual())
                .hasSizeLessThan(BLOCKED);
    }

    @Test
    void shouldOutliveTasksThatFail() throws Exception {
        for (int i = 0; i < BLOCKED; i++) {
            threads.execute(() -> {
                throw new IllegalStateException("wanted by the test");
            });
        }
        CompletableFuture.runAsync(() -> {}, threads).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
