package dev.natsbroker.autoconfigure.transactions;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.transactions.Construct.Expect;
import dev.natsbroker.autoconfigure.transactions.Shop.Outcome;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.config.ListenerClass;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.transaction.Inbox;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.NUID;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import reactor.core.publisher.Mono;

/**
 * Crosses {@link Constructs} with each kind of caller, with and without an inbox, and with each outcome. A message is stored if and only if its
 * transaction has committed, and acknowledged only if its effect has; or the combination is refused.
 */
@Tag("full")
class TransactionMatrixTest {

    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private static final List<String> ORDERS = List.of("first", "bad", "last");
    private static final Map<Platform, ConfigurableApplicationContext> APPLICATIONS = new HashMap<>();

    enum Platform {
        JDBC,
        JPA,
        VIRTUAL_THREADS
    }

    enum Caller {
        APPLICATION,
        SINGLE_LISTENER,
        BATCH_LISTENER,
        CLASS_LISTENER
    }

    record Case(Platform platform, Class<?> construct, Caller caller, boolean hasInbox, Outcome outcome) {

        Expect expected() {
            return Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(construct, Expect.class));
        }

        boolean isPossible() {
            return !(hasInbox && caller == Caller.APPLICATION)
                    && (platform != Platform.JPA || expected().withJpa());
        }

        boolean isRefused() {
            return switch (expected().refused()) {
                case NEVER -> false;
                case WITH_INBOX -> hasInbox;
                case WITHOUT_INBOX -> !hasInbox;
                case ALWAYS -> true;
            };
        }

        Method method() throws NoSuchMethodException {
            return construct.getMethod("on", List.class);
        }

        @Override
        public String toString() {
            return platform + " " + construct.getSimpleName() + " " + caller + (hasInbox ? " with inbox " : " ")
                    + outcome;
        }
    }

    static Stream<Case> cases() {
        List<Class<?>> constructs = Stream.of(Constructs.class.getDeclaredClasses())
                .filter(Construct.class::isAssignableFrom)
                .sorted(Comparator.comparing(Class::getName))
                .toList();
        List<Case> cases = new ArrayList<>();
        for (Platform platform : Platform.values()) {
            for (Class<?> construct : constructs) {
                for (Caller caller : Caller.values()) {
                    for (Outcome outcome : Outcome.values()) {
                        cases.add(new Case(platform, construct, caller, false, outcome));
                        cases.add(new Case(platform, construct, caller, true, outcome));
                    }
                }
            }
        }
        return cases.stream().filter(Case::isPossible);
    }

    private static ConfigurableApplicationContext start(Platform platform) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(ClientFixture.properties(NATS.broker()))
                .and(
                        "nats.outbox.enabled=true",
                        "spring.threads.virtual.enabled=" + (platform == Platform.VIRTUAL_THREADS))
                .applyTo(context);
        context.getEnvironment().setActiveProfiles(platform == Platform.JPA ? "jpa" : "jdbc");
        context.register(ShopApplication.class);
        context.refresh();
        return context;
    }

    /** Two thirds of the cases fail on purpose. */
    @BeforeAll
    static void silenceLog() {
        ROOT.setLevel(Level.OFF);
    }

    @AfterAll
    static void stop() {
        APPLICATIONS.values().forEach(ConfigurableApplicationContext::close);
        APPLICATIONS.clear();
        ROOT.setLevel(Level.WARN);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void shouldKeepTheGuaranteeOrRefuse(Case tried) throws Exception {
        // given
        ApplicationContext application = APPLICATIONS.computeIfAbsent(tried.platform(), TransactionMatrixTest::start);
        JetStreamManagement streams = application.getBean(Connection.class).jetStreamManagement();
        Shop shop = application.getBean(Shop.class);
        shop.reset(tried.outcome());
        Objects.requireNonNull(application.getBean(CacheManager.class).getCache("orders"))
                .clear();
        recreate(streams);
        Object bean = application.getAutowireCapableBeanFactory().createBean(tried.construct());

        // when
        List<String> succeeded = tried.caller() == Caller.APPLICATION
                ? call(application, tried, bean)
                : listen(application, tried, bean);
        JdbcOutbox outbox = application.getBean(JdbcOutbox.class);
        await().until(() -> outbox.backlog().waiting().count() == 0);

        // then
        List<String> effects = shop.effects();
        List<String> affected =
                effects.stream().map(attempt -> attempt.split("#", -1)[0]).toList();
        assertThat(payloads(streams, "out")).as("stored").containsExactlyInAnyOrderElementsOf(announced(tried, shop));
        if (tried.isRefused()) {
            assertThat(effects).as("effects").isEmpty();
            assertThat(succeeded).as("acknowledged").isEmpty();
            return;
        }
        assertThat(affected).as("orders with an effect").containsAll(succeeded).contains("first", "last");
        if (tried.hasInbox() && !tried.expected().separate()) {
            assertThat(affected).as("orders with an effect").doesNotHaveDuplicates();
        }
        if (tried.outcome() == Outcome.SUCCESS) {
            assertThat(affected).as("orders with an effect").containsExactlyInAnyOrderElementsOf(ORDERS);
            assertThat(payloads(streams, "dead")).as("dead letters").isEmpty();
        }
    }

    private static List<String> announced(Case tried, Shop shop) {
        List<String> committed = shop.effects();
        return switch (tried.expected().published()) {
            case COMMITTED -> committed;
            case ROLLED_BACK ->
                shop.attempts().stream()
                        .filter(attempt -> !committed.contains(attempt))
                        .toList();
            case ALL -> shop.attempts();
        };
    }

    /** No order counts as acknowledged: what the caller of a transaction learns is Spring's matter. */
    private static List<String> call(ApplicationContext application, Case tried, Object bean) throws Exception {
        for (String order : ORDERS) {
            Throwable unused = catchThrowable(() -> {
                Object result = tried.method().invoke(bean, List.of(order));
                if (result instanceof Mono<?> mono) {
                    mono.block();
                } else if (result instanceof Future<?> future) {
                    future.get();
                }
            });
        }
        application
                .getBean("taskExecutor", ExecutorService.class)
                .submit(() -> {})
                .get();
        return List.of();
    }

    /** Returns the orders that were acknowledged. */
    private static List<String> listen(ApplicationContext application, Case tried, Object bean) throws Exception {
        Connection connection = application.getBean(Connection.class);
        for (String order : ORDERS) {
            String payload = tried.caller() == Caller.BATCH_LISTENER ? order : "[\"" + order + "\"]";
            connection.jetStream().publish("in", payload.getBytes(UTF_8));
        }
        NatsListenerEndpointRegistry listeners = application.getBean(NatsListenerEndpointRegistry.class);
        JetStreamListenerEndpoint endpoint = endpoint(application, tried, bean);
        try {
            listeners.register(endpoint, application.getBean(NatsListenerContainerFactory.class));
        } catch (IllegalArgumentException refusal) {
            assertThat(refusal).hasMessageContaining("has an inbox, and so needs");
            return List.of();
        }
        try {
            await().ignoreExceptions().until(() -> {
                ConsumerInfo consumer = connection.jetStreamManagement().getConsumerInfo("in", endpoint.getId());
                return consumer.getNumPending() + consumer.getNumAckPending() == 0;
            });
        } finally {
            listeners.unregister(endpoint.getId());
        }
        String dead = payloads(connection.jetStreamManagement(), "dead").toString();
        return ORDERS.stream().filter(order -> !dead.contains(order)).toList();
    }

    private static JetStreamListenerEndpoint endpoint(ApplicationContext application, Case tried, Object bean)
            throws Exception {
        String id = NUID.nextGlobal();
        JetStreamListenerEndpoint endpoint = new JetStreamListenerEndpoint(id, "in", id);
        if (tried.caller() == Caller.CLASS_LISTENER) {
            ListenerClass.Handler only =
                    new ListenerClass.Handler(tried.method(), List.of(), List.of(), true, List.of());
            endpoint.setListenerClass(new ListenerClass(bean, List.of(only), null, null));
        } else {
            endpoint.setMethod(bean, tried.method(), tried.caller() == Caller.BATCH_LISTENER);
        }
        endpoint.setInbox(tried.hasInbox() ? application.getBean(Inbox.class) : null);
        endpoint.setRetry(
                usual -> new RetrySettings(2, Duration.ofMillis(1), 1, Duration.ofMillis(1), usual.terminal()));
        endpoint.setSettings(settings ->
                settings.deadLetterSubject("dead").batchSize(ORDERS.size()).batchWait(Duration.ofMillis(10)));
        return endpoint;
    }

    private static void recreate(JetStreamManagement streams) throws Exception {
        for (String name : streams.getStreamNames()) {
            streams.deleteStream(name);
        }
        for (String name : List.of("in", "out", "dead")) {
            streams.addStream(StreamConfiguration.builder()
                    .name(name)
                    .subjects(name)
                    .storageType(StorageType.Memory)
                    .build());
        }
    }

    private static List<String> payloads(JetStreamManagement streams, String stream) throws Exception {
        List<String> payloads = new ArrayList<>();
        long last = streams.getStreamInfo(stream).getStreamState().getLastSequence();
        for (long sequence = 1; sequence <= last; sequence++) {
            payloads.add(new String(
                    Objects.requireNonNull(streams.getMessage(stream, sequence).getData()), UTF_8));
        }
        return payloads;
    }
}
