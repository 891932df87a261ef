package dev.natsbroker.spring.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.ListenerInterceptor;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.observation.SendObservations;
import java.util.Map;
import javax.sql.DataSource;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Listeners whose work would not be in the transaction, or the database, that their authors mean. */
@Tag("full")
@SuppressWarnings("try")
class ListenerChecksTest extends ListenerFixture {

    @RegisterExtension
    final LogCapture log = new LogCapture();

    /** As Kotlin compiles a suspend function. */
    static class Suspends {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c")
        public Object on(String name, Continuation<? super Unit> continuation) {
            return Unit.INSTANCE;
        }
    }

    static class Defers {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c")
        public Mono<Void> on(String name) {
            return Mono.empty();
        }
    }

    static class HasInbox extends Writer {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", inbox = "true")
        public void on(String name) {
            write(name);
        }
    }

    @Test
    void shouldRefuseASuspendFunctionInABlockingTransaction() {
        assertThatThrownBy(() -> start(Suspends.class)).hasMessageContainingAll("blocking manager", "suspend function");
    }

    @Test
    void shouldWarnOfAMonoInABlockingTransaction() {
        run(Defers.class);

        assertThat(log.lines()).anyMatch(line -> line.contains("has ended before the Mono"));
    }

    static class AcknowledgesLater {
        @JetStreamListener(stream = "IN", consumer = "c", ackMode = AckMode.MANUAL)
        public Disposable on(String name, Ack ack) {
            return Mono.fromRunnable(ack::ack).subscribe();
        }
    }

    static class ReturnsAMessageWithoutSubject {
        @JetStreamListener(stream = "IN", consumer = "c")
        public Message<String> on(String name) {
            return new GenericMessage<>(name);
        }
    }

    @Test
    void shouldRunWorkThatIsNotAwaitedIfItAcknowledgesItself() throws Exception {
        publish("tea");

        run(AcknowledgesLater.class);

        assertThat(log.lines()).anyMatch(line -> line.contains("does not await"));
    }

    @Test
    void shouldRefuseToDropAReturnedMessage() {
        assertThatThrownBy(() -> start(ReturnsAMessageWithoutSubject.class)).hasMessageContaining("@SendTo");
    }

    private ListenerContext startWithAdvice(int order) {
        DefaultPointcutAdvisor selecting = new DefaultPointcutAdvisor(
                AnnotationMatchingPointcut.forMethodAnnotation(JetStreamListener.class),
                (MethodInterceptor) MethodInvocation::proceed);
        selecting.setOrder(order);
        return start(beans -> {
            beans.registerBean(
                    Advisor.class, () -> selecting, bean -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE));
            beans.register(Transactions.class, HasInbox.class);
        });
    }

    @Test
    void shouldRefuseAnInboxAmongTenantsUnlessAdviceCanSelectOneFirst() throws Exception {
        // given
        database.setTenants(Map::of);
        publish("tea");

        // when
        assertThatThrownBy(() -> start(HasInbox.class)).hasMessageContaining("ordered before the transaction");
        assertThatThrownBy(() -> startWithAdvice(20)).hasMessageContaining("ordered before the transaction");
        try (ListenerContext context = startWithAdvice(0)) {
            awaitSettled();
        }

        // then
        assertThat(effects()).containsExactly("tea");
    }

    @Test
    void shouldAllowAnInboxAmongTenantsIfAnInterceptorCanSelectOne() throws Exception {
        // given
        database.setTenants(Map::of);
        publish("tea");

        // when
        try (ListenerContext context = start(beans -> {
            beans.registerBean(ListenerInterceptor.class, () -> ListenerCall::proceed);
            beans.register(Transactions.class, HasInbox.class);
        })) {
            awaitSettled();
        }

        // then
        assertThat(effects()).containsExactly("tea");
    }

    @Test
    void shouldWarnOfAnInboxBehindARouterWithoutNamedTenants() {
        // given
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "primary";
            }
        };
        router.setTargetDataSources(Map.of("primary", pool));
        router.afterPropertiesSet();
        DataSource lazy = new LazyConnectionDataSourceProxy(router);
        JdbcTransactionManager manager = new JdbcTransactionManager(lazy);
        transaction = new TransactionTemplate(manager);
        outbox = new JdbcOutbox(new OutboxDatabase(lazy, manager), connections, SendObservations.NONE);

        // when
        run(HasInbox.class);

        // then
        assertThat(log.lines()).anyMatch(line -> line.contains("would write to the default database"));
    }
}
