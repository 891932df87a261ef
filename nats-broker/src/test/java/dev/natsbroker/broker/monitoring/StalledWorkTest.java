package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.vitals.BadDisks;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Work that does not complete is a finding, and work that nobody waits for is none. */
@Tag("full")
class StalledWorkTest extends ConsumerScenarioFixture {

    private void orderedReader() {
        server.api(
                "CONSUMER.CREATE.S.C",
                "{'stream_name':'S','config':{'name':'C','ack_policy':'none','inactive_threshold':300000000000}}");
    }

    private void pollFor(int seconds) {
        for (int passed = 0; passed < seconds; passed += 20) {
            server.pass(20);
            server.client().send("PUB $JS.API.CONSUMER.MSG.NEXT.S.C unread 16\r\n{\"no_wait\":true}\r\n");
            server.api("CONSUMER.INFO.S.C", "");
        }
    }

    @Test
    void shouldFindAWorkerThatGivesEverythingBackUntilAMessageSucceeds() {
        server.jobs(5, "");
        for (int round = 0; round < 4; round++) {
            server.work(1, 5, "-NAK 20s");
            server.expectHealthy();
            server.pass(20);
        }
        server.work(1, 5, "-NAK 20s");

        assertThat(server.expect("problem consumer_failing").toString()).contains("20 retries");

        server.pass(20);
        server.work(1, 1, "+ACK");
        server.expectHealthy();
    }

    @Test
    void shouldOnlyWarnOfOneMessageThatAlwaysFailsAlsoWhileItIsDelayed() {
        server.jobs(1, "");
        server.work(1, 1, "-NAK 20s");
        for (int retry = 0; retry < 11; retry++) {
            server.pass(20);
            server.work(1, 1, "-NAK 20s");
        }

        server.expect("warning consumer_redelivering");
    }

    @Test
    void shouldFindWorkThatDoesNotCompleteWithoutAKnownCause() {
        server.jobs(0, "");
        pollFor(200);
        server.publish("S", 10);
        server.work(1, 10, "-NAK 1h");
        pollFor(100);
        server.expectHealthy();

        pollFor(40);
        server.expect("warning work_stalled");

        server.publish("S", 1);
        server.work(11, 11, "+ACK");
        server.expectHealthy();
    }

    @Test
    void shouldCountWhatAnEphemeralReaderHasMissedOnlyIfItReturns() {
        server.stream("S", ",'max_msgs':1");
        orderedReader();
        server.publish("S", 1);
        server.take();

        server.publish("S", 4);
        server.pass(5);
        assertThat(server.missed()).isEmpty();
        assertThat(server.broker().view().refusals().total(RefusalCause.MESSAGE_MISSED))
                .isZero();
        server.expectHealthy();

        server.take();
        server.expect("warning consumer_missed");
        assertThat(server.missed()).isEqualTo("max_msgs 3");
    }

    @Test
    void shouldNotFindThatAnAbandonedReaderFallsBehind() {
        server.stream("S", "");
        orderedReader();

        for (int sample = 0; sample < 5; sample++) {
            server.publish("S", 110);
            server.pass(31);
            assertThat(server.broker().json("/findingsz").path("findings")).isEmpty();
        }
    }

    @Test
    void shouldEndTheProblemOfMissedMessagesWithTheLoss() {
        server.stream("S", ",'max_msgs':1");
        server.consumer("");
        server.publish("S", 2);
        server.work(2, 2, "+ACK");
        server.expect("problem consumer_missed");

        server.pass(60);

        String last = server.expect("warning consumer_missed").path("last").asString();
        assertThat(Instant.parse(last)).isEqualTo(MonitoredBroker.START);
    }

    @Test
    void shouldFindAStreamThatCommitsNothingButNotAnIdleOne() {
        AtomicReference<CompletableFuture<Boolean>> syncs =
                new AtomicReference<>(CompletableFuture.completedFuture(true));
        server.restartOn(beforeEachSync(Disk.class, disk, () -> syncs.get().join()));
        server.stream("S", "");
        server.expectHealthy();
        server.pass(31);
        server.publish("S", 1);
        assertThat(findings()).doesNotContain("work_stalled");

        syncs.set(new CompletableFuture<>());
        try {
            server.client().send("PUB S unread 1\r\nx\r\n");
            Await.until("the finding", () -> {
                server.pass(10);
                return findings().contains("Stream S gets messages and stores none");
            });
            BadDisks.failProbes(server.broker().view().jetStream().engine().diskVitals());
            assertThat(findings()).contains("disk_failing").doesNotContain("work_stalled");
        } finally {
            syncs.get().complete(true);
        }

        server.publish("S", 1);
        assertThat(findings()).doesNotContain("work_stalled");
    }

    private String findings() {
        return server.broker().get("/findingsz").body();
    }

    private static <T> T beforeEachSync(Class<T> type, T target, Runnable action) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("force")) {
                        action.run();
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof DiskFile file ? beforeEachSync(DiskFile.class, file, action) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
