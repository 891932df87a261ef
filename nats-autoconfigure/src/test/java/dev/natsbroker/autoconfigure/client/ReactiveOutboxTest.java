package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.transaction.Inbox;
import dev.natsbroker.spring.transaction.ReactiveTransactionalPublisher;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.r2dbc.spi.ConnectionFactoryOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcAutoConfiguration;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.reactive.TransactionalEventPublisher;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Applications with R2DBC. */
@Tag("full")
class ReactiveOutboxTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final String name = "S" + UUID.randomUUID();
    private final String jdbcUrl = "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1";

    private final ApplicationContextRunner withoutOutbox = NATS.contextRunner(
                    NatsOutboxAutoConfiguration.class,
                    DataSourceAutoConfiguration.class,
                    R2dbcAutoConfiguration.class,
                    R2dbcTransactionManagerAutoConfiguration.class,
                    TransactionAutoConfiguration.class)
            .withPropertyValues(
                    "spring.r2dbc.name=" + name,
                    "subject=" + name,
                    "nats.jetstream.streams." + name + ".subjects=" + name);

    private final ApplicationContextRunner contextRunner = withoutOutbox.withPropertyValues("nats.outbox.enabled=true");

    private List<String> awaitStored(ApplicationContext context, int count) throws Exception {
        JetStreamManagement streams = context.getBean(Connection.class).jetStreamManagement();
        await().until(() -> streams.getStreamInfo(name).getStreamState().getMsgCount() == count);
        List<String> stored = new ArrayList<>();
        for (int sequence = 1; sequence <= count; sequence++) {
            stored.add(new String(streams.getMessage(name, sequence).getData(), StandardCharsets.UTF_8));
        }
        return stored;
    }

    private void assertPublishesWhatCommits(ApplicationContextRunner runner) {
        runner.withBean(Checkout.class).run(context -> {
            Checkout checkout = context.getBean(Checkout.class);
            checkout.place("rolled back", false).onErrorComplete().block(LIMIT);
            checkout.place("committed", true).block(LIMIT);
            checkout.placeAll("one", "two").blockLast(LIMIT);

            assertThat(awaitStored(context, 3)).containsExactly("committed", "one", "two");
        });
    }

    private static void assertFails(ApplicationContextRunner runner, String text) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(text));
    }

    @Test
    void shouldNeedOneProperty() {
        assertPublishesWhatCommits(contextRunner);
    }

    @Test
    void shouldKeepTheRelaysPoolToItself() {
        AtomicReference<DataSource> pool = new AtomicReference<>();
        contextRunner
                .withPropertyValues("spring.datasource.hikari.maximum-pool-size=2")
                .run(context -> {
                    assertThat(context)
                            .doesNotHaveBean(DataSource.class)
                            .doesNotHaveBean(PlatformTransactionManager.class);
                    pool.set(context.getBean(RelayAccess.class).dataSource());
                });

        assertThat(pool.get()).isInstanceOfSatisfying(HikariDataSource.class, hikari -> {
            assertThat(hikari.getMaximumPoolSize()).isEqualTo(2);
            assertThat(hikari.isClosed()).isTrue();
        });
    }

    @Test
    void shouldTakeTheTablesFromFlyway() {
        assertPublishesWhatCommits(contextRunner
                .withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
                .withPropertyValues(
                        "nats.outbox.initialize-schema=never",
                        "spring.datasource.url=" + jdbcUrl,
                        "spring.datasource.username=sa",
                        "spring.flyway.url=" + jdbcUrl,
                        "spring.flyway.user=sa",
                        "spring.flyway.locations=classpath:dev/natsbroker/spring/outbox/h2"));
    }

    @Test
    void shouldPublishFromListenersAfterTheTransaction() {
        contextRunner.withBean(Checkout.class).withBean(Announcer.class).run(context -> {
            context.getBean(Checkout.class).announce("a", true).block(LIMIT);
            context.getBean(Checkout.class)
                    .announce("b", false)
                    .onErrorComplete()
                    .block(LIMIT);

            assertThat(awaitStored(context, 2)).containsExactlyInAnyOrder("a committed", "b rolled back");
        });
    }

    @Test
    void shouldFailTheStartIfMessagesWouldNotBeSafe() {
        assertFails(
                contextRunner.withPropertyValues("spring.datasource.url=jdbc:h2:mem:other" + name),
                "lead to the same database and schema");
        assertFails(withoutOutbox.withBean(Checkout.class), "set nats.outbox.enabled=true");
        assertFails(withoutOutbox.withBean(Blocking.class), "use ReactiveTransactionalPublisher");
        assertFails(contextRunner.withBean(Blocking.class), "use ReactiveTransactionalPublisher");
        assertFails(contextRunner.withBean(WithInbox.class), "An inbox cannot cover R2DBC");
        assertFails(contextRunner.withBean(Checkout.class).withBean(BeforeCommit.class), "phase BEFORE_COMMIT");
        assertFails(
                contextRunner.withClassLoader(new FilteredClassLoader("com.zaxxer")), "add spring-boot-starter-jdbc");
    }

    private ApplicationContextRunner withBothKinds() {
        DataSource dataSource = new DriverManagerDataSource(jdbcUrl, "sa", "");
        return contextRunner
                .withBean(DataSource.class, () -> dataSource)
                .withBean(PlatformTransactionManager.class, () -> new JdbcTransactionManager(dataSource));
    }

    private static ApplicationContextRunner lazy(ApplicationContextRunner runner) {
        return runner.withInitializer(
                context -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()));
    }

    @Test
    void shouldRefuseReactiveListenersThatDoNotWaitForACommit() {
        ApplicationContextRunner runner = contextRunner.withBean(Checkout.class);

        assertFails(runner.withBean(Fallback.class), "does not wait for a commit");
        assertFails(lazy(runner).withBean(Immediate.class), "does not wait for a commit");
    }

    @Test
    void shouldMakeTheOutboxAtTheStartDespiteLazyInitialization() {
        lazy(withBothKinds())
                .withBean(Checkout.class)
                .run(context -> assertThat(context.getBeanFactory().containsSingleton("natsR2dbcOutbox"))
                        .isTrue());
    }

    @Test
    void shouldPublishFromListenersAfterABlockingTransaction() {
        withBothKinds().withBean(AfterBlocking.class).run(context -> {
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                    .executeWithoutResult(status -> context.publishEvent(new Placed(name)));

            assertThat(awaitStored(context, 2)).containsExactlyInAnyOrder("async", "reactive");
        });
    }

    @Test
    void shouldWantABlockingTransactionWhereThereAreBothKinds() {
        withBothKinds().run(context -> {
            TransactionalPublisher blocking = context.getBean(TransactionalPublisher.class);

            assertThatThrownBy(() -> blocking.publish(name, "refused"))
                    .hasMessageContaining("Use ReactiveTransactionalPublisher, or @Transactional");
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                    .executeWithoutResult(status -> blocking.publish(name, "blocking"));
            context.getBean(ReactiveTransactionalPublisher.class)
                    .publish(name, "reactive")
                    .block(LIMIT);

            assertThat(awaitStored(context, 2)).containsExactly("blocking", "reactive");
            assertThat(context.getBean(Inbox.class)).isNotNull();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "r2dbc:postgresql://u:p@db:5433/shop?schema=sales, jdbc:postgresql://db:5433/shop?currentSchema=sales",
        "r2dbc:pool:postgres://u:p@db/shop?sslMode=disable, jdbc:postgresql://db/shop",
        "r2dbc:mariadb://u:p@db/shop, jdbc:mariadb://db/shop",
        "r2dbc:pool:h2:mem://u:p@/shop?options=MODE=MySQL, jdbc:h2:mem:shop;MODE=MySQL"
    })
    void shouldTranslateTheUrl(String r2dbc, String jdbc) {
        assertThat(JdbcLogin.of(ConnectionFactoryOptions.parse(r2dbc))).isEqualTo(new JdbcLogin(jdbc, "u", "p"));
    }

    @ParameterizedTest
    @CsvSource({
        "r2dbcs:postgresql://db/shop, spring.datasource.url",
        "r2dbc:postgresql://db/shop?sslMode=verify-full, spring.datasource.url",
        "r2dbc:postgresql:failover://db/shop, spring.datasource.url",
        "r2dbc:mysql://db/shop, add the driver com.mysql.cj.jdbc.Driver"
    })
    void shouldSayWhatToAddForAnotherUrl(String r2dbc, String advice) {
        assertThatThrownBy(() ->
                        JdbcLogin.of(ConnectionFactoryOptions.parse(r2dbc)).driver())
                .hasMessageContaining(advice);
    }

    record Placed(String id) {}

    static class Checkout {
        @Autowired
        ReactiveTransactionalPublisher events;

        @Autowired
        ApplicationContext context;

        @Value("${subject}")
        String subject;

        @Transactional
        public Mono<Void> place(String order, boolean succeeds) {
            return events.publish(subject, order).then(outcome(succeeds));
        }

        @Transactional
        public Flux<Void> placeAll(String... orders) {
            return Flux.just(orders).flatMap(order -> events.publish(subject, order));
        }

        @Transactional
        public Mono<Void> announce(String order, boolean succeeds) {
            return new TransactionalEventPublisher(context)
                    .publishEvent(new Placed(order))
                    .then(outcome(succeeds));
        }

        private static Mono<Void> outcome(boolean succeeds) {
            return succeeds ? Mono.empty() : Mono.error(new IllegalStateException("no stock"));
        }
    }

    static class Announcer {
        @Autowired
        Checkout checkout;

        @TransactionalEventListener
        Mono<Void> committed(Placed order) {
            return checkout.place(order.id() + " committed", true);
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        Mono<Void> rolledBack(Placed order) {
            return checkout.place(order.id() + " rolled back", true);
        }
    }

    static class BeforeCommit {
        @Autowired
        Checkout checkout;

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        Mono<Void> on(Placed order) {
            return checkout.place(order.id(), true);
        }
    }

    static class Immediate {
        @Autowired
        Checkout checkout;

        @EventListener
        Mono<Void> on(Placed order) {
            return checkout.place(order.id(), true);
        }
    }

    static class Fallback {
        @Autowired
        Checkout checkout;

        @TransactionalEventListener(fallbackExecution = true)
        Mono<Void> on(Placed order) {
            return checkout.place(order.id(), true);
        }
    }

    @EnableAsync
    static class AfterBlocking {
        @Autowired
        TransactionalPublisher blocking;

        @Autowired
        ReactiveTransactionalPublisher reactive;

        @Async
        @TransactionalEventListener
        public void later(Placed order) {
            blocking.publish(order.id(), "async");
        }

        @TransactionalEventListener
        public Mono<Void> committed(Placed order) {
            return reactive.publish(order.id(), "reactive");
        }

        @EventListener(ContextRefreshedEvent.class)
        public Mono<Void> started() {
            return Mono.empty();
        }
    }

    static class Blocking {
        @Autowired
        TransactionalPublisher events;
    }

    static class WithInbox {
        @JetStreamListener(stream = "${subject}", consumer = "billing", inbox = "true")
        void on(String order) {}
    }
}
