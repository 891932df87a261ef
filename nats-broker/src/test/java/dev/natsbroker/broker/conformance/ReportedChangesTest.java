package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change is reported only when it holds on every event loop, and waiting for that stops nothing. */
@SuppressWarnings("try") // a loop is held for the length of a block
class ReportedChangesTest extends MqttPortFixture {
    private static final int LOOPS = 3;
    private static final String DENIED = "-ERR 'Permissions Violation for Publish to \"sales\"'\r\n";

    @AutoClose("shutdownNow")
    private final ExecutorService operator = Executors.newSingleThreadExecutor();

    private static BrokerOptions allowing(String subject) {
        return EmbeddedServer.options("""
                accounts {
                  SHOP { users: [{ user: till, password: p, permissions: { publish: %s } }] }
                  SYS { users: [{ user: sys, password: p }] }
                }
                system_account: SYS
                """.formatted(subject), LOOPS);
    }

    /** Without JetStream, whose reload waits for the lanes on the loops. */
    private RawClient startWithTill() {
        server = keep(EmbeddedServer.start(allowing("sales"), log));
        return keep(RawClient.connect(server.port(), "\"user\":\"till\"", "\"pass\":\"p\""))
                .expectSilenceUntilPong();
    }

    @Test
    void shouldNotBlockAnEventLoopThatReloads() throws Exception {
        RawClient till = startWithTill();
        List<LoopContext> loops = server.broker().view().loops();
        BrokerOptions next = allowing("other");

        try (HeldLoop held = new HeldLoop(loops.get(1))) {
            CompletableFuture.runAsync(() -> server.broker().reload(next), loops.get(0)::execute)
                    .get(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS);
        }

        LoopTurns.await(server.broker());
        till.send("PUB sales 0\r\n\r\n").expect(DENIED);
        assertThat(log).noneMatch(line -> line.contains("busy"));
    }

    @Test
    void shouldNotWaitForTheLoopsOfAStoppedBroker() {
        startWithTill();
        server.broker().stop();

        server.broker().reload(allowing("other"));

        assertThat(log).noneMatch(line -> line.contains("busy"));
    }

    @Test
    @Tag("full")
    void shouldWarnOfALoopThatStaysBusyAndApplyTheChangeLater() {
        RawClient till = startWithTill();

        try (HeldLoop held = new HeldLoop(newest(server.broker()).loop())) {
            server.broker().reload(allowing("other"));
        }

        assertThat(log).anyMatch(line -> line.startsWith("WARN") && line.contains("busy"));
        LoopTurns.await(server.broker());
        till.send("PUB sales 0\r\n\r\n").expect(DENIED);
    }

    @Test
    void shouldReturnFromAReloadAndLogItWhenItHolds() {
        RawClient till = startWithTill();
        CompletableFuture<Void> reload;

        try (HeldLoop held = new HeldLoop(newest(server.broker()).loop())) {
            reload = beginWaiting(() -> server.broker().reload(allowing("other")));
            assertThat(log).noneMatch(line -> line.contains("Reloaded"));
        }

        reload.join();
        assertThat(log).anyMatch(line -> line.contains("Reloaded"));
        till.send("PUB sales 0\r\n\r\n").expect(DENIED);
    }

    @Test
    void shouldWaitForWhatOneLoopPassesOnToAnother() {
        startWithTill();
        List<LoopContext> loops = server.broker().view().loops();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        keep(() -> mayEnd.complete(true));
        AtomicBoolean hasBegun = new AtomicBoolean();
        CompletableFuture<Void> reload;
        try (HeldLoop held = new HeldLoop(loops.get(0))) {
            loops.get(0)
                    .execute(() -> loops.get(1).execute(() -> {
                        hasBegun.set(true);
                        mayEnd.join();
                    }));
            reload = beginWaiting(() -> server.broker().reload(allowing("other")));
        }

        Await.until("the task that was passed on", hasBegun::get);
        new HeldLoop(loops.get(0)).close();

        requireWaiting(reload);
        mayEnd.complete(true);
        reload.join();
    }

    @Test
    void shouldAnswerAKickWhenTheClientIsClosed() {
        RawClient till = startWithTill();
        ClientConnection kicked = newest(server.broker());
        JetStreamWire admin = nats("sys");
        String subject = "$SYS.REQ.SERVER." + server.broker().view().serverId() + ".KICK";
        CompletableFuture<Void> kick;

        try (HeldLoop held = new HeldLoop(kicked.loop())) {
            kick = beginWaiting(() -> admin.ask(subject, "{\"cid\":" + kicked.id() + "}"));
        }

        kick.join();
        assertThat(kicked.isClosing()).isTrue();
        till.drainUntilClosed();
    }

    @Test
    void shouldAnswerAnUpdateOfAnAccountWhenItHolds(@TempDir Path folder) {
        server = EmbeddedServer.start(
                EmbeddedServer.options(OperatedServer.conf(OperatedServer.full(folder)), LOOPS), log);
        OperatedServer operated = keep(new OperatedServer(server));
        NKey account = Tokens.key(NKey.Type.ACCOUNT);
        operated.push(account, "");
        RawClient till = operated.logIn(account);
        CompletableFuture<Void> update;

        try (HeldLoop held = new HeldLoop(newest(server.broker()).loop())) {
            update = beginWaiting(() -> operated.push(account, "'default_permissions':{'pub':{'deny':['sales']}}"));
        }

        update.join();
        till.send("PUB sales 0\r\n\r\n").expect(DENIED);
    }

    private static ClientConnection newest(NatsBroker broker) {
        return broker.view().clients().open().stream()
                .max(Comparator.comparingLong(ClientConnection::id))
                .orElseThrow();
    }

    private CompletableFuture<Void> beginWaiting(Runnable change) {
        CompletableFuture<Void> reported = CompletableFuture.runAsync(change, operator);
        requireWaiting(reported);
        return reported;
    }

    /** No message tells that the server waits, so the stacks of its threads have to. */
    private static void requireWaiting(CompletableFuture<Void> reported) {
        Await.until(
                "the report, or the wait for the loops",
                () -> reported.isDone()
                        || Thread.getAllStackTraces().entrySet().stream()
                                .filter(thread -> thread.getKey().getState() == Thread.State.TIMED_WAITING)
                                .flatMap(thread -> Arrays.stream(thread.getValue()))
                                .anyMatch(frame -> frame.getClassName().endsWith(".LoopBarrier")));
        assertThat(reported).as("the report while a loop is held").isNotDone();
    }
}
