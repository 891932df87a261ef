package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Timestamp;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.core.Redrive;
import dev.natsbroker.spring.core.RedriveStatus;
import dev.natsbroker.spring.core.Sender;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerContainer;
import dev.natsbroker.spring.listener.method.MissingHeaderException;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.NatsTestClock;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.nats.client.Connection;
import io.nats.client.api.PublishAck;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestPropertySource;

/** Dead letters, redrive, order by key, the sender and rate limits, on virtual time. */
@EmbeddedOnly
@SpringBootTest
@EmbeddedNats(virtualTime = true, config = """
        accounts {
          SHOP { jetstream: enabled, users: [ { user: shop, password: secret } ], verified_sender: [ "work.signed", "who.signed" ] }
        }
        """)
@TestPropertySource(
        properties = {
            "spring.main.banner-mode=off",
            "nats.jetstream.streams.WORK.subjects=work.>",
            "nats.jetstream.streams.WORK.dead-letter-subject=dead.{consumer}",
            "nats.jetstream.streams.DEAD.subjects=dead.>",
            "nats.jetstream.streams.QUEUE.retention=work-queue",
            "nats.jetstream.streams.PARTS.subjects=parts.>",
            "nats.jetstream.streams.PARTS.max-message-size=4KB",
            "nats.jetstream.streams.LIMITED.max-messages-per-second=2",
            "nats.jetstream.streams.LIMITED.max-bytes-per-second=1KB"
        })
@ContextConfiguration(initializers = Wait.Timeouts.class)
@Tag("full")
class BrokerExtensionsTest {
    @Autowired
    private JetStreamOperations jetStream;

    @Autowired
    private Connection connection;

    @Autowired
    private Work work;

    @Autowired
    private NatsAssertions nats;

    @Autowired
    private NatsTestClock clock;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Work.class)
    static class Application {}

    static class Work {
        final Queue<String> done = new ConcurrentLinkedQueue<>();
        volatile boolean broken;

        @JetStreamListener(
                id = "keyed",
                stream = "WORK",
                consumer = "keyed",
                subjects = {"work.{key}.placed", "work.{key}.paid"},
                orderBy = "key",
                concurrency = "4",
                retryDelay = "1h")
        void keyed(String text, @Header(NatsHeaders.DELIVERY) long delivery) {
            if (text.equals("a placed") && delivery == 1) {
                throw new IllegalStateException("later");
            }
            done.add(text);
        }

        @JetStreamListener(
                stream = "WORK",
                consumer = "fragile",
                subjects = "work.fragile",
                maxAttempts = "1",
                deadLetter = "dead.work.fragile")
        void fragile(String text) {
            if (broken) {
                throw new IllegalStateException("broken");
            }
            done.add(text);
        }

        @JetStreamListener(
                stream = "WORK",
                consumer = "event",
                subjects = "work.event",
                maxAttempts = "1",
                deadLetter = "dead.formats")
        void event(CloudEvent event) {
            fragile(event.getType() + ' ' + event.getId());
        }

        @JetStreamListener(
                stream = "WORK",
                consumer = "time",
                subjects = "work.time",
                maxAttempts = "1",
                deadLetter = "dead.formats")
        void time(Timestamp time) {
            fragile("second " + time.getSeconds());
        }

        @JetStreamListener(stream = "QUEUE", consumer = "own", maxAttempts = "1", deadLetter = "parts.{subject}")
        void own(String text, @Header("Nats-Msg-Id") String id) {
            fragile(id + ' ' + text.length());
        }

        @JetStreamListener(
                stream = "WORK",
                consumer = "silent",
                subjects = "work.silent",
                ackMode = AckMode.MANUAL,
                ackWait = "1h",
                maxDeliver = "1",
                deadLetter = "dead.{consumer}")
        void silent(String text) {
            done.add(text);
        }

        @JetStreamListener(
                stream = "WORK",
                consumer = "signed",
                subjects = {"work.signed", "work.unsigned"},
                deadLetter = "dead.{consumer}")
        void signed(String text, Sender sender) {
            done.add(text + " from " + sender.user() + " of " + sender.account());
        }

        @Subscribe("who.*")
        String who(Optional<Sender> sender) {
            return sender.map(Sender::user).orElse("unknown");
        }
    }

    @BeforeEach
    void forget() {
        work.done.clear();
    }

    @Test
    void shouldHoldBackOnlyTheKeyThatIsRetried(@Autowired NatsListenerEndpointRegistry listeners) throws Exception {
        // given
        JetStreamListenerContainer keyed = (JetStreamListenerContainer) listeners.getContainer("keyed");
        jetStream.publish("work.a.placed", "a placed");
        jetStream.publish("work.a.paid", "a paid");
        jetStream.publish("work.b.placed", "b placed");
        jetStream.publish("work.b.paid", "b paid");
        await().until(() -> keyed.getJetStreamState().nacked() == 1
                && keyed.getJetStreamState().acked() >= 2);
        connection.flush(LIMIT);

        // when
        clock.advance(Duration.ofHours(1));

        // then
        nats.awaitIdle(LIMIT);
        assertThat(work.done).containsExactly("b placed", "b paid", "a placed", "a paid");
    }

    @Test
    void shouldRedriveAtARateUntilCancelled() {
        // given
        work.broken = true;
        List.of("1", "2", "3", "4").forEach(text -> jetStream.publish("work.fragile", text));
        nats.deadLettered("dead.work.fragile")
                .awaitCount(4, LIMIT)
                .causeMessages()
                .containsOnly("broken");
        nats.awaitIdle(LIMIT);
        work.broken = false;
        Redrive letters = Redrive.matching("dead.work.fragile");

        // when
        assertThat(jetStream.redrive("DEAD", letters.perSecond(1)).state()).isEqualTo(RedriveStatus.State.RUNNING);
        await().until(() -> jetStream.redriveStatus("DEAD").redriven() == 1);
        clock.advance(Duration.ofSeconds(1));
        await().until(() -> jetStream.redriveStatus("DEAD").redriven() == 2);
        RedriveStatus cancelled = jetStream.cancelRedrive("DEAD");

        // then
        assertThat(cancelled).isEqualTo(new RedriveStatus(RedriveStatus.State.CANCELLED, 2, 0, 2, null));
        nats.awaitIdle(LIMIT);
        assertThat(work.done).containsExactly("1", "2");
    }

    @Test
    void shouldRedriveADeadLetterThatTheListenerHasSplit() {
        // given
        work.broken = true;
        jetStream
                .to("QUEUE")
                .header("Nats-Msg-Id", "order-17")
                .payload("x".repeat(10_000))
                .publish();
        nats.awaitIdle(LIMIT);
        work.broken = false;

        // when
        jetStream.redrive("PARTS", Redrive.all());

        // then
        await().until(() -> work.done.contains("order-17 10000"));
    }

    @Test
    void shouldRedriveValuesThatHaveNoBytes() {
        // given
        work.broken = true;
        jetStream.publish("work.time", Timestamp.getDefaultInstance());
        jetStream.publish(
                "work.event",
                CloudEventBuilder.v1()
                        .withId("5 €")
                        .withSource(URI.create("/shop"))
                        .withType("paid")
                        .build());
        nats.deadLettered("dead.formats").awaitCount(2, LIMIT).causeMessages().containsOnly("broken");
        nats.awaitIdle(LIMIT);
        work.broken = false;

        // when
        jetStream.redrive("DEAD", Redrive.matching("dead.formats"));

        // then
        await().until(() -> jetStream.redriveStatus("DEAD").state() != RedriveStatus.State.RUNNING);
        nats.awaitIdle(LIMIT);
        assertThat(work.done).containsExactlyInAnyOrder("second 0", "paid 5 €");
    }

    @Test
    void shouldReportARejectedRedrive() {
        assertThatThrownBy(() -> jetStream.redrive("DEAD", Redrive.all().includingUnverified("a..b")))
                .hasMessageContaining("unverified \"a..b\" is not a valid subject");
        assertThatThrownBy(() -> jetStream.redrive("MISSING", Redrive.all().between(1, 2)))
                .isInstanceOf(JetStreamException.class)
                .hasMessageContaining("err_code 10059");
    }

    @Test
    void shouldDeadLetterOnceAfterTheLastAckWait() {
        jetStream.publish("work.silent", "lost");
        await().until(() -> work.done.contains("lost"));

        clock.advance(Duration.ofHours(1));

        nats.awaitIdle(LIMIT);
        nats.deadLettered("dead.silent").awaitCount(1, LIMIT).causes().containsExactly("max_deliver");
    }

    @Test
    void shouldPassTheSenderThatTheServerWrote() {
        jetStream
                .to("work.signed")
                .header(NatsHeaders.REQUEST_INFO, "{\"acc\":\"BANK\",\"user\":\"other\"}")
                .payload("order")
                .publish();
        jetStream.publish("work.unsigned", "anonymous");

        nats.deadLettered("dead.signed")
                .awaitCount(1, LIMIT)
                .causes()
                .containsExactly(MissingHeaderException.class.getName());
        nats.awaitIdle(LIMIT);
        assertThat(work.done).containsExactly("order from shop of SHOP");
    }

    @Test
    void shouldPassAnOptionalSenderToACoreListener(@Autowired NatsOperations core) {
        assertThat(core.request("who.signed", "", String.class)).isEqualTo("shop");
        assertThat(core.request("who.unsigned", "", String.class)).isEqualTo("unknown");
    }

    @Test
    void shouldLimitTheRateOfADeclaredStream() throws Exception {
        // given: the third exceeds the limit, and pauses the connection
        List.of("1", "2", "3").forEach(text -> jetStream.publish("LIMITED", text));
        Instant due = clock.now().plusMillis(500);
        CompletableFuture<PublishAck> fourth = jetStream.publishAsync("LIMITED", "4");

        // when
        clock.advance(Duration.ofMillis(499));
        assertThat(fourth).isNotDone();
        clock.advance(Duration.ofSeconds(1));

        // then
        assertThat(fourth).succeedsWithin(LIMIT);
        assertThat(connection
                        .jetStreamManagement()
                        .getMessage("LIMITED", 4)
                        .getTime()
                        .toInstant())
                .isAfterOrEqualTo(due);
        assertThat(connection
                        .jetStreamManagement()
                        .getStreamInfo("LIMITED")
                        .getConfiguration()
                        .getMetadata())
                .containsEntry("broker.in_force.max_bytes_per_second", "1024");
    }
}
