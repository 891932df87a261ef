package dev.natsbroker.spring.modulith;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.PublishedMessage;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.EventExternalized;
import org.springframework.modulith.events.EventPublication.Status;
import org.springframework.modulith.events.Externalized;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.modulith.events.core.EventPublicationRepository;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.transaction.support.TransactionTemplate;

@EmbeddedNats
@SpringBootTest(
        properties = {
            "spring.modulith.events.jdbc.schema-initialization.enabled=true",
            "nats.jetstream.streams.ORDERS.subjects=orders.>"
        })
@ContextConfiguration(initializers = Wait.Timeouts.class)
@Tag("full")
class EventExternalizationTest {
    private static final UUID TENANT = UUID.fromString("7f0f1d9e-0000-4000-8000-000000000001");

    @Autowired
    private ApplicationEventPublisher events;

    @Autowired
    private TransactionTemplate transactions;

    @Autowired
    private EventPublicationRepository publications;

    @Autowired
    private IncompleteEventPublications incomplete;

    @Autowired
    private JetStreamOperations jetStream;

    @Autowired
    private NatsAssertions nats;

    @Autowired
    private Application application;

    @Externalized("orders.created")
    record Created(String id) {}

    @Externalized("orders.paid::#{country + '.' + id}")
    record Paid(String id, String country) {}

    @Externalized("orders.#{kind}")
    record Changed(String kind) {}

    @Externalized("orders.mapped")
    record Mapped(String id) {}

    @Externalized("invoices.sent")
    record Sent(String id) {}

    record Internal(String id) {}

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        final BlockingQueue<EventExternalized<Created, PublishAck>> externalized = new LinkedBlockingQueue<>();

        @EventListener
        void on(EventExternalized<Created, PublishAck> event) {
            externalized.add(event);
        }

        @Bean
        SendInterceptor origin() {
            return (subject, headers) -> headers.add("Origin", subject);
        }

        @Bean
        static EventExternalizationConfiguration externalization() {
            return EventExternalizationConfiguration.defaults("dev.natsbroker.spring.modulith")
                    .headers(Paid.class, paid -> Map.of("Tenant", TENANT, "Tags", List.of("a", 2)))
                    .mapping(
                            Mapped.class,
                            mapped -> MessageBuilder.withPayload(mapped.id())
                                    .setHeader("Own", "header")
                                    .build())
                    .build();
        }
    }

    @BeforeEach
    void forget() {
        nats.forgetPublished();
        publications.deleteCompletedPublications();
    }

    private void publish(Object event) {
        transactions.executeWithoutResult(transaction -> events.publishEvent(event));
    }

    private PublishedMessage published(String subject) {
        return nats.published(subject).awaitCount(1, LIMIT).messages().get(0);
    }

    private boolean isCompleted(Object event) {
        return publications.findCompletedPublications().stream()
                .anyMatch(publication -> publication.getEvent().equals(event));
    }

    @Test
    void shouldPublishOnTheSubjectOfTheAnnotation() throws Exception {
        // when
        publish(new Created("1"));

        // then
        assertThat(published("orders.created").text()).isEqualTo("{\"id\":\"1\"}");
        assertThat(published("orders.created").headers().get("Origin")).containsExactly("orders.created");
        await().until(() -> isCompleted(new Created("1")));
        EventExternalized<Created, PublishAck> event =
                application.externalized.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(event).isNotNull();
        assertThat(event.getBrokerResult().getStream()).isEqualTo("ORDERS");
    }

    @Test
    void shouldPutTheKeyBehindTheTarget() {
        // when
        publish(new Paid("7", "de"));
        publish(new Changed("address"));

        // then
        PublishedMessage paid = published("orders.paid.>");
        assertThat(paid.subject()).isEqualTo("orders.paid.de.7");
        assertThat(paid.header("Tenant")).isEqualTo(TENANT.toString());
        assertThat(paid.header("Tags")).isEqualTo("a");
        assertThat(paid.header("Nats-Msg-Key")).isEqualTo("de.7");
        assertThat(published("orders.address").text()).isEqualTo("{\"kind\":\"address\"}");
    }

    @ParameterizedTest
    @CsvSource({"New Zealand,New%20Zealand", "'a\tb',a%09b", "*,%2A", "a*,a*", "'',_", "St. Lucia,St.%20Lucia"})
    void shouldEscapeWhatASubjectCannotHold(String country, String tokens) {
        publish(new Paid("8", country));

        assertThat(published("orders.paid.>").subject()).isEqualTo("orders.paid." + tokens + ".8");
    }

    @Test
    void shouldPublishAMessageAsItIs() {
        // when
        publish(new Mapped("text"));

        // then
        PublishedMessage message = published("orders.mapped");
        assertThat(message.text()).isEqualTo("text");
        assertThat(message.header("Own")).isEqualTo("header");
    }

    @Test
    void shouldPublishNothingOfARolledBackTransactionAndNothingInternal() {
        // when
        transactions.executeWithoutResult(transaction -> {
            events.publishEvent(new Created("never"));
            transaction.setRollbackOnly();
        });
        publish(new Internal("1"));
        publish(new Changed("last"));

        // then
        published("orders.last");
        nats.published("orders.>").hasCount(1);
    }

    @Test
    void shouldCompleteWhenAStreamHasAcknowledged() throws Exception {
        // given: no stream takes the subject
        publish(new Sent("1"));
        await().until(() -> publications.countByStatus(Status.FAILED) == 1);
        assertThat(isCompleted(new Sent("1"))).isFalse();

        // when
        jetStream.execute(connection -> connection
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("INVOICES")
                        .subjects("invoices.>")
                        .storageType(StorageType.Memory)
                        .build()));
        incomplete.resubmitIncompletePublications(publication -> true);

        // then
        await().until(() -> isCompleted(new Sent("1")));
        assertThat(publications.findIncompletePublications()).isEmpty();
        assertThat(jetStream.<Long>execute(connection -> connection
                        .jetStreamManagement()
                        .getStreamInfo("INVOICES")
                        .getStreamState()
                        .getMsgCount()))
                .isEqualTo(1);
    }
}
