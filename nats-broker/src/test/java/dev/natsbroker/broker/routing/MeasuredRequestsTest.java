package dev.natsbroker.broker.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What measured requests leave behind, which no client can see. */
class MeasuredRequestsTest {
    private static final Duration THRESHOLD = Duration.ofMinutes(2);
    private static final byte[] NOTHING = {};

    private final ManualClock clock = new ManualClock(Instant.parse("2026-01-01T00:00:00Z"));
    private final Random random = new Random(1);
    private final Account account = new Account("A", false);
    private final Router router = new Router(new DeliveryBatch(0, () -> {}), random);
    private final List<Consumer<Router>> timers = new ArrayList<>();
    private final ServiceResponses responses =
            new ServiceResponses(account, clock, random, (dueNanos, task) -> timers.add(task));
    private final ServiceLatency latency = new ServiceLatency(
            account, "lat", 100, new RequestInfo("S", () -> null, true), null, clock, random, () -> "id");

    @Test
    void shouldKeepOneTimerAndNoRequestThatHasEnded() {
        // given
        for (int i = 0; i < 100; i++) {
            respond(ask());
            responses.forget(ask());
            clock.advance(Duration.ofSeconds(1));
        }
        assertThat(timers).hasSize(1);

        // when
        clock.advance(THRESHOLD.minusSeconds(100));
        timers.remove(0).accept(router);

        // then
        assertThat(timers).as("timers for the later requests").isEmpty();
    }

    private long ask() {
        byte[] reply = "in".getBytes(UTF_8);
        Message request = new OutboundMessage()
                .to("svc".getBytes(UTF_8))
                .reply(reply, 0, reply.length)
                .body(NOTHING, NOTHING)
                .view();
        ServiceResponses.Terms terms = new ServiceResponses.Terms(true, THRESHOLD.toNanos(), false);
        return responses.expect(request, account, terms, latency.begin(request, account, "{}", router), router);
    }

    private void respond(long number) {
        byte[] subject = responses.subjectOf(number, new byte[ServiceResponses.SUBJECT_LENGTH]);
        Message response =
                new OutboundMessage().to(subject).body(NOTHING, NOTHING).view();
        responses.cross(response, MessageSource.SYSTEM, router, null);
    }
}
