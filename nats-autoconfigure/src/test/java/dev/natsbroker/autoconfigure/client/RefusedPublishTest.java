package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.RefusedPublishContract;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterPublisher;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.transaction.RetryingPort;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.handler.annotation.SendTo;

/** The callers of the starter. The binder's are in its own module. */
class RefusedPublishTest extends RefusedPublishContract {
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private JetStreamOperations template;

    @ImportAutoConfiguration({NatsAutoConfiguration.class, NatsOutboxAutoConfiguration.class})
    static class Application {
        @Bean
        EmbeddedDatabase database() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .build();
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource database) {
            return new JdbcTransactionManager(database);
        }

        @JetStreamListener(
                stream = "IN",
                consumer = "forward",
                subjects = "in.refused.result.{id}",
                maxAttempts = "1",
                retryDelay = "10ms",
                deadLetter = "dead.{subject}")
        @SendTo("refused.result.{id}")
        String forward(String text) {
            return text;
        }
    }

    @Override
    protected AutoCloseable start() {
        TestPropertyValues.of(ClientFixture.properties(nats.broker()))
                .and(
                        "nats.outbox.enabled=true",
                        "nats.outbox.initialize-schema=always",
                        "nats.outbox.poll-interval=50ms",
                        "nats.jetstream.streams.IN.subjects=in.>",
                        "nats.jetstream.streams.DEAD.subjects=dead.>",
                        "nats.jetstream.streams.FAILED.subjects=failed",
                        "nats.jetstream.streams.FAILED.consumers.reader.ack-wait=1h")
                .applyTo(context);
        context.register(Application.class);
        context.refresh();
        template = context.getBean(JetStreamOperations.class);
        return context;
    }

    @Override
    protected List<Caller> callers() {
        return List.of(
                new Caller("blocking", Fate.HANDED_BACK, subject -> fateOf(() -> template.publish(subject, "x"))),
                new Caller("async", Fate.HANDED_BACK, subject -> fateOf(() -> publishAsync(subject))),
                new Caller("result", Fate.STORED, this::returnResult),
                // Its listener tries again after any failure, since it has the only copy.
                new Caller("letter", Fate.HANDED_BACK, subject -> fateOf(() -> publishDeadLetter(subject))),
                new Caller("commit", Fate.STORED, subject -> fateOf(() -> sendAfterCommit(subject))),
                new Caller("relay", Fate.STORED, this::relay));
    }

    private static Fate fateOf(Callable<?> publish) throws Exception {
        try {
            publish.call();
            return Fate.STORED;
        } catch (NatsException e) {
            return JetStreamFailures.isTemporary(e) ? Fate.HANDED_BACK : Fate.GIVEN_UP;
        }
    }

    private Object publishAsync(String subject) {
        try {
            return template.publishAsync(subject, "x").join();
        } catch (CompletionException e) {
            throw (NatsException) e.getCause();
        }
    }

    private Fate returnResult(String subject) {
        template.publish("in." + subject, "x");
        return awaitFate(
                subject,
                () -> nats.client().jetStreamManagement().getLastMessage("DEAD", "dead.in." + subject) != null);
    }

    private Message publishDeadLetter(String subject) throws Exception {
        template.publish("failed", "x");
        Message failed = context.getBean(NatsConnectionFactory.class)
                .getConnection()
                .getConsumerContext("FAILED", "reader")
                .next(LIMIT);
        new DeadLetterPublisher(subject, JetStreamOptions.defaultOptions(), LIMIT)
                .publish(failed, new IllegalStateException("failed"));
        return failed;
    }

    private Message sendAfterCommit(String subject) throws InterruptedException {
        Message message = new NatsMessage(subject, null, new Headers().put("Nats-Msg-Id", subject), new byte[1]);
        RetryingPort.toStreams(template, context.getBean(NatsConnectionFactory.class), LIMIT)
                .send(message);
        return message;
    }

    private Fate relay(String subject) {
        context.getBean(TransactionalPublisher.class).publish(subject, "x");
        JdbcOutbox outbox = context.getBean(JdbcOutbox.class);
        return awaitFate(
                subject,
                () -> outbox.parked(100).stream().anyMatch(row -> row.subject().equals(subject)));
    }

    private Fate awaitFate(String subject, Callable<Boolean> isGivenUp) {
        await().ignoreExceptions().until(() -> isStored(subject) || isGivenUp.call());
        return isStored(subject) ? Fate.STORED : Fate.GIVEN_UP;
    }
}
