package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.transaction.Inbox;
import io.nats.client.api.ConsumerInfo;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with transactions, whose listener reads the stream IN as the consumer {@code c}, and writes to the table {@code effects}. */
@SuppressWarnings("try")
abstract class ListenerFixture extends OutboxFixture {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final Calls calls = new Calls(new CopyOnWriteArrayList<>());

    record Calls(List<Object> arguments) {}

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true, order = 10)
    static class Transactions {}

    /** What the listeners have in common. */
    @SuppressWarnings("NullAway.Init")
    abstract static class Writer {
        @Autowired
        JdbcTemplate jdbc;

        @Autowired
        TransactionTemplate template;

        @Autowired
        Calls calls;

        /** Returns whether this is the first call with that argument. */
        boolean write(String name) {
            calls.arguments().add(name);
            jdbc.update("INSERT INTO effects VALUES (?)", name);
            return calls.arguments().stream().filter(name::equals).count() == 1;
        }

        void writeAll(List<String> names) {
            calls.arguments().add(List.copyOf(names));
            names.forEach(name -> jdbc.update("INSERT INTO effects VALUES (?)", name));
        }
    }

    @Override
    String url() {
        return url;
    }

    @BeforeEach
    void createInput() throws Exception {
        operator.execute("CREATE TABLE effects (name VARCHAR(10))");
        streams.addStream(stream("IN", "in.>").build());
        streams.addStream(stream("DEAD", "dead.>").build());
    }

    ListenerContext start(Consumer<AnnotationConfigApplicationContext> beans) {
        return ListenerContext.start(nats, Map.of(), context -> {
            context.registerBean(Inbox.class, () -> new JdbcInbox(outbox));
            context.registerBean(JdbcTemplate.class, () -> new JdbcTemplate(pool));
            context.registerBean(TransactionTemplate.class, () -> transaction);
            context.registerBean(
                    "transactionManager",
                    PlatformTransactionManager.class,
                    transaction::getTransactionManager,
                    definition -> definition.setPrimary(true));
            context.registerBean(Calls.class, () -> calls);
            beans.accept(context);
        });
    }

    ListenerContext start(Class<?>... beans) {
        return start(context -> {
            context.register(Transactions.class);
            context.register(beans);
        });
    }

    /** Runs the application until every message is settled. */
    void run(Class<?>... beans) {
        try (ListenerContext context = start(beans)) {
            awaitSettled();
        }
    }

    void awaitSettled() {
        await().untilAsserted(() -> {
            ConsumerInfo info = streams.getConsumerInfo("IN", "c");
            assertThat(info.getNumPending() + info.getNumAckPending()).isZero();
        });
    }

    void publish(String... payloads) throws Exception {
        for (String payload : payloads) {
            nats.client().jetStream().publish("in.new", payload.getBytes(UTF_8));
        }
    }

    List<@Nullable String> effects() {
        return operator.queryForList("SELECT name FROM effects", String.class);
    }

    List<Object> calls() {
        return calls.arguments();
    }

    void awaitDeadLetters(String... payloads) {
        await().untilAsserted(() -> assertThat(stored("DEAD")).containsExactlyInAnyOrder(payloads));
    }
}
