package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerContainer;
import dev.natsbroker.spring.transaction.Inbox;
import dev.natsbroker.spring.transaction.ListenerAdvice;
import java.io.IOException;
import java.sql.Connection;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

@SuppressWarnings("try")
@Tag("full")
class InboxTransactionTest extends ListenerFixture {
    @Transactional(isolation = Isolation.SERIALIZABLE)
    static class Counts extends Writer {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                retryDelay = "1ms",
                deadLetter = "dead.c",
                inbox = "true",
                concurrency = "4")
        int on(String name) {
            calls.arguments().add(Objects.requireNonNull(jdbc.execute(Connection::getTransactionIsolation)));
            Integer count = jdbc.queryForObject("SELECT n FROM counter", Integer.class);
            return jdbc.update("UPDATE counter SET n = ?", Objects.requireNonNull(count) + 1);
        }
    }

    @Test
    void shouldKeepTheIsolationAndRepeatAfterConflicts() throws Exception {
        operator.execute("CREATE TABLE counter AS SELECT 0 AS n");
        publish(IntStream.range(0, 40).mapToObj(String::valueOf).toArray(String[]::new));

        run(Counts.class);
        streams.deleteConsumer("IN", "c");
        run(Counts.class);

        assertThat(operator.queryForObject("SELECT n FROM counter", Integer.class))
                .isEqualTo(40);
        assertThat(calls()).containsOnly(Connection.TRANSACTION_SERIALIZABLE);
        assertThat(stored("DEAD")).isEmpty();
    }

    static class CommitsAnyway extends Writer {
        @Transactional(noRollbackFor = IOException.class)
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on(String name) throws IOException {
            write(name);
            throw new IOException(name);
        }
    }

    @Test
    void shouldCommitOnceIfARuleSaysSo() throws Exception {
        publish("tea");

        run(CommitsAnyway.class);

        assertThat(effects()).containsExactly("tea");
        assertThat(stored("DEAD")).isEmpty();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching(proxyTargetClass = true, order = 0)
    static class Caching {
        @Bean
        CacheManager caches() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class Cached extends Writer {
        @Cacheable("prices")
        @Transactional
        @SendTo("out.prices")
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        String on(String name) {
            write(name);
            return "price";
        }
    }

    @Test
    void shouldPublishCachedResultsAndCacheNothingForARepeat() throws Exception {
        // given
        publish("tea");
        run(Caching.class, Cached.class);
        streams.deleteConsumer("IN", "c");

        // when: a repeat, a miss, and a hit
        publish("tea", "tea");
        run(Caching.class, Cached.class);

        // then
        assertThat(effects()).containsExactly("tea", "tea");
        assertThat(outbox.backlog().waiting().count()).isEqualTo(3);
    }

    static class Plain extends Writer {
        @Transactional
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                retryDelay = "1ms",
                deadLetter = "dead.c",
                inbox = "true",
                maxAttempts = "1",
                retryInterval = "10ms")
        void on(String name) {
            write(name);
        }
    }

    @Test
    void shouldUseUpNoAttemptsWhileTheDatabaseIsAway() throws Exception {
        // given
        operator.execute("ALTER TABLE nats_inbox RENAME TO away");
        publish("tea");
        try (ListenerContext context = start(Plain.class)) {
            JetStreamListenerContainer container = (JetStreamListenerContainer) context.container();
            await().until(() -> container.getJetStreamState().failed() > 2);

            // when
            operator.execute("ALTER TABLE away RENAME TO nats_inbox");

            // then
            awaitSettled();
            assertThat(effects()).containsExactly("tea");
        }
    }

    static class Audit extends Writer {
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void note(String name) {
            write(name);
        }
    }

    record Audited(Audit audit) {
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on(String name) {
            audit.note(name);
        }
    }

    @Test
    void shouldWarnOnceOfAnEffectThatCommitsByItself() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(ListenerAdvice.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        publish("tea", "milk");

        try {
            run(Audit.class, Audited.class);
        } finally {
            log.detachAppender(lines);
        }

        assertThat(lines.list).singleElement().asString().contains("REQUIRES_NEW");
    }

    static class Never {
        @Transactional(propagation = Propagation.NEVER)
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on() {}
    }

    static class Suspends {
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on() {}
    }

    @Transactional(readOnly = true)
    static class ReadsOnly {
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on() {}
    }

    static class Elsewhere {
        @Transactional("other")
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Never.class, Suspends.class, ReadsOnly.class, Elsewhere.class})
    void shouldRefuseATransactionThatCannotRecord(Class<?> listener) {
        assertThatThrownBy(() -> start(beans -> {
                    beans.registerBean(
                            "other",
                            JdbcTransactionManager.class,
                            () -> new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
                    beans.register(Transactions.class, listener);
                }))
                .hasMessageContaining("has an inbox, and so needs a transaction");
    }

    @Test
    void shouldRefuseSettingsThatNoProxyApplies() {
        assertThatThrownBy(() -> start(beans -> beans.register(Counts.class)))
                .hasMessageContainingAll("without isolation", "@EnableTransactionManagement");
    }

    private ListenerContext startWithOwnInbox(Class<?> listener) {
        Inbox own = new JdbcInbox(outbox)::inTransaction;
        return start(beans -> {
            beans.registerBean("own", Inbox.class, () -> own, definition -> definition.setPrimary(true));
            beans.register(Transactions.class, listener);
        });
    }

    @Test
    void shouldLetAnotherInboxBeginTheTransaction() throws Exception {
        publish("tea");

        try (ListenerContext context = startWithOwnInbox(Plain.class)) {
            awaitSettled();
        }

        assertThat(effects()).containsExactly("tea");
        assertThat(new JdbcInbox(outbox).rows().count()).isOne();
        assertThatThrownBy(() -> startWithOwnInbox(Counts.class))
                .hasMessageContainingAll("without isolation", "JdbcInbox");
    }
}
