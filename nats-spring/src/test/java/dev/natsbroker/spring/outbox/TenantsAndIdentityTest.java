package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.FixedConnectionFactory;
import dev.natsbroker.spring.FreshVirtualThreads;
import dev.natsbroker.spring.annotation.EnableNats;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.core.Redrive;
import dev.natsbroker.spring.core.Sender;
import dev.natsbroker.spring.listener.ListenerInterceptor;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.transaction.Inbox;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.authorization.method.AuthorizationManagerBeforeMethodInterceptor;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** The example of the page "Tenants and identity". The JDK's HTTP server stands in for a servlet container. */
@Tag("full")
@Tag("databases")
@ParameterizedClass(name = "virtual threads: {0}")
@ValueSource(booleans = {false, true})
class TenantsAndIdentityTest {
    @RegisterExtension
    static final DatabaseServer server = DatabaseServer.postgresql();

    private final boolean isVirtual;
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Map<Object, Object> databases = new HashMap<>();
    private final Notes notes = new Notes();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private NatsBroker broker;
    private Connection shop;
    private URI orders;

    TenantsAndIdentityTest(boolean isVirtual) {
        this.isVirtual = isVirtual;
    }

    /** What the test sees of the application. */
    static final class Notes {
        final List<String> attempts = new CopyOnWriteArrayList<>();
        final Set<Boolean> virtual = ConcurrentHashMap.newKeySet();
        final CompletableFuture<String> latePrice = new CompletableFuture<>();
        volatile boolean isDown;
    }

    static final class Tenant {
        static final ScopedValue<String> CURRENT = ScopedValue.newInstance();

        private Tenant() {}
    }

    static class TenantRouter extends AbstractRoutingDataSource {
        @Override
        protected @Nullable Object determineCurrentLookupKey() {
            return Tenant.CURRENT.isBound() ? Tenant.CURRENT.get() : null;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableNats
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {
        @Bean
        SendInterceptor sendTenant() {
            return (subject, headers) -> {
                if (Tenant.CURRENT.isBound()) {
                    headers.put("Tenant", Tenant.CURRENT.get());
                }
            };
        }

        @Bean
        ListenerInterceptor receiveTenant(TenantRouter router) {
            return call -> {
                Message message = call.getMessages().getFirst();
                Sender sender = Sender.of(message);
                if (sender == null || !sender.account().equals("SHOP") || sender.user() == null) {
                    throw new AccessDeniedException("The sender is not verified");
                }
                String tenant = message.getHeaders().getFirst("Tenant");
                if (tenant == null || !router.getResolvedDataSources().containsKey(tenant)) {
                    throw new AccessDeniedException("The tenant is not known");
                }
                SecurityContextHolder.getContext()
                        .setAuthentication(
                                UsernamePasswordAuthenticationToken.authenticated(sender.user(), null, List.of()));
                call.bind(Tenant.CURRENT, tenant);
                call.proceed();
            };
        }

        /** What {@code @EnableMethodSecurity} adds. */
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor preAuthorize() {
            return AuthorizationManagerBeforeMethodInterceptor.preAuthorize();
        }
    }

    static class Checkout {
        private final TransactionalPublisher events;

        Checkout(TransactionalPublisher events) {
            this.events = events;
        }

        @Transactional
        public void place(String order) {
            events.publish("orders.placed", order);
        }
    }

    static class Billing {
        private final JdbcTemplate jdbc;
        private final Notes notes;

        Billing(JdbcTemplate jdbc, Notes notes) {
            this.jdbc = jdbc;
            this.notes = notes;
        }

        @JetStreamListener(
                stream = "ORDERS",
                consumer = "billing",
                inbox = "true",
                maxAttempts = "2",
                retryDelay = "1ms",
                terminal = AccessDeniedException.class,
                deadLetter = "dead.{stream}.{consumer}")
        @PreAuthorize("authentication.name == 'shop'")
        @SendTo("invoices.new")
        public String bill(String order) {
            notes.virtual.add(Thread.currentThread().isVirtual());
            notes.attempts.add(order + " of " + Tenant.CURRENT.get());
            jdbc.update("INSERT INTO invoices VALUES (?)", order);
            if (notes.isDown) {
                throw new IllegalStateException("The bank is down");
            }
            return order;
        }

        @Subscribe("invoices.count")
        @PreAuthorize("authentication.name == 'shop'")
        public String count() {
            notes.virtual.add(Thread.currentThread().isVirtual());
            return String.valueOf(jdbc.queryForObject("SELECT count(*) FROM invoices", Long.class));
        }

        @Subscribe("invoices.price")
        public CompletableFuture<String> price() {
            return notes.latePrice;
        }
    }

    @BeforeEach
    void start(@TempDir Path store) throws Exception {
        startBroker(store);
        TenantRouter router = new TenantRouter();
        databases.putAll(Map.of("acme", createDatabase("acme"), "globex", createDatabase("globex")));
        router.setTargetDataSources(databases);
        router.setDefaultTargetDataSource(createDatabase("main"));
        router.afterPropertiesSet();
        startApplication(router);
        startHttpServer();
    }

    @AfterEach
    void stop() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private void startBroker(Path store) throws Exception {
        BrokerOptions base = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                .build();
        String config = """
                accounts {
                  SHOP {
                    jetstream: enabled
                    verified_sender: ["orders.>", "invoices.>"]
                    users: [{ user: shop, password: secret }, { user: guest, password: secret }]
                  }
                }
                """;
        broker = NatsBroker.builder()
                .options(ConfigLoader.ofProcess(MappingCheck.NONE)
                        .loadText(config, base)
                        .options())
                .start();
        open.push(() -> {
            broker.stop();
            assertThat(broker.awaitStopped(LIMIT)).isTrue();
        });
        shop = connect("shop");
        shop.jetStreamManagement()
                .addStream(OutboxFixture.stream("ORDERS", "orders.>").build());
        shop.jetStreamManagement()
                .addStream(OutboxFixture.stream("INVOICES", "invoices.new").build());
        shop.jetStreamManagement()
                .addStream(OutboxFixture.stream("DEAD_LETTERS", "dead.>").build());
    }

    private Connection connect(String user) throws Exception {
        Connection connection = Nats.connect(Options.builder()
                .server(broker.clientUri().toString())
                .userInfo(user, "secret")
                .connectionTimeout(LIMIT)
                .build());
        open.push(connection);
        return connection;
    }

    private static DataSource createDatabase(String name) {
        JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(server.url()));
        admin.execute("DROP DATABASE IF EXISTS " + name + " WITH (FORCE)");
        admin.execute("CREATE DATABASE " + name);
        DataSource created = new DriverManagerDataSource(server.url().replace("/postgres?", "/" + name + "?"));
        new OutboxDatabase(created, new JdbcTransactionManager(created)).createTables();
        new JdbcTemplate(created).execute("CREATE TABLE invoices (name text)");
        return created;
    }

    /** Creates the beans that Spring Boot would. */
    private void startApplication(TenantRouter router) {
        NatsConnectionFactory connection = new FixedConnectionFactory(shop);
        JdbcTransactionManager manager = new JdbcTransactionManager(router);
        OutboxDatabase database = new OutboxDatabase(router, manager);
        database.setTenants(router::getResolvedDataSources);
        JdbcOutbox outbox = new JdbcOutbox(database, connection, SendObservations.NONE);
        context.registerBean(NatsConnectionFactory.class, () -> connection);
        context.registerBean(TenantRouter.class, () -> router);
        context.registerBean(JdbcTransactionManager.class, () -> manager);
        context.registerBean(JdbcTemplate.class, () -> new JdbcTemplate(router));
        context.registerBean(Inbox.class, () -> new JdbcInbox(outbox));
        context.registerBean(
                OutboxRelay.class,
                () -> new OutboxRelay(
                        outbox, new RelaySettings(OutboxFixture.NEVER, OutboxFixture.NEVER, LIMIT), TraceScope.NONE));
        context.registerBean(TransactionalPublisher.class, () -> {
            TransactionalPublisher publisher = OutboxFixture.publisherOf(outbox);
            publisher.setSendInterceptors(List.of(context.getBean(SendInterceptor.class)));
            return publisher;
        });
        context.registerBean(NatsListenerContainerFactory.class, () -> {
            NatsListenerContainerFactory factory = ListenerContext.containerFactory(context);
            if (isVirtual) {
                factory.setExecutor(new FreshVirtualThreads("listener-"));
                factory.getJetStream().setExecutor(new FreshVirtualThreads("listener-"));
            }
            return factory;
        });
        context.registerBean(Notes.class, () -> notes);
        context.register(Application.class, Checkout.class, Billing.class);
        open.push(context);
        context.refresh();
    }

    private void startHttpServer() throws Exception {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        http.setExecutor(isVirtual ? Thread::startVirtualThread : null);
        http.createContext("/orders", exchange -> {
            String order = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            ScopedValue.where(Tenant.CURRENT, exchange.getRequestHeaders().getFirst("Logged-In-Tenant"))
                    .run(() -> context.getBean(Checkout.class).place(order));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        http.start();
        open.push(() -> http.stop(0));
        orders = URI.create("http://127.0.0.1:" + http.getAddress().getPort() + "/orders");
    }

    private void post(String tenant, String order) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(orders)
                    .header("Logged-In-Tenant", tenant)
                    .POST(HttpRequest.BodyPublishers.ofString(order))
                    .build();
            assertThat(client.send(request, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(204);
        }
    }

    private List<@Nullable String> invoicesOf(String tenant) {
        return new JdbcTemplate((DataSource) databases.get(tenant))
                .queryForList("SELECT name FROM invoices", String.class);
    }

    private Headers awaitHeaders(String stream, long sequence) {
        return await().ignoreExceptions()
                .until(() -> shop.jetStreamManagement().getMessage(stream, sequence), _ -> true)
                .getHeaders();
    }

    @Test
    void shouldKeepTheTenantFromTheRequestToTheReply() throws Exception {
        // when
        post("globex", "milk");

        // then
        assertThat(awaitHeaders("INVOICES", 1).getFirst("Tenant")).isEqualTo("globex");

        // when: it fails twice
        notes.isDown = true;
        post("acme", "tea");

        // then
        Headers deadLetter = awaitHeaders("DEAD_LETTERS", 1);
        assertThat(deadLetter.getFirst("Tenant")).isEqualTo("acme");
        assertThat(deadLetter.getFirst("Nats-Dead-Letter-Sender")).contains("shop");
        assertThat(invoicesOf("acme")).isEmpty();

        // when
        notes.isDown = false;
        await().until(() ->
                shop.jetStreamManagement().getConsumerInfo("ORDERS", "billing").getNumAckPending() == 0);
        new JetStreamTemplate(context.getBean(NatsConnectionFactory.class), new PayloadConverters())
                .redrive("DEAD_LETTERS", Redrive.all());

        // then
        assertThat(awaitHeaders("INVOICES", 2).getFirst("Tenant")).isEqualTo("acme");
        assertThat(notes.attempts).containsExactly("milk of globex", "tea of acme", "tea of acme", "tea of acme");
        assertThat(invoicesOf("acme")).containsExactly("tea");
        assertThat(invoicesOf("globex")).containsExactly("milk");

        // when
        NatsTemplate nats = new NatsTemplate(context.getBean(NatsConnectionFactory.class), new PayloadConverters());
        nats.setSendInterceptors(List.of(context.getBean(SendInterceptor.class)));
        Message reply = ScopedValue.where(Tenant.CURRENT, "acme")
                .call(() -> nats.to("invoices.count").timeout(LIMIT).request());

        // then
        assertThat(reply.getData()).asString(UTF_8).isEqualTo("1");
        assertThat(reply.getHeaders().getFirst("Tenant")).isEqualTo("acme");
        assertThat(notes.virtual).containsExactly(isVirtual);
    }

    @Test
    void shouldKeepTheTenantForAReplyThatCompletesLater() {
        // given
        CompletableFuture<Message> reply =
                shop.requestWithTimeout("invoices.price", new Headers().put("Tenant", "acme"), null, LIMIT);
        await().until(() -> notes.latePrice.getNumberOfDependents() > 0);

        // when
        ScopedValue.where(Tenant.CURRENT, "globex").run(() -> notes.latePrice.complete("5"));

        // then
        assertThat(reply.join().getHeaders().getFirst("Tenant")).isEqualTo("acme");
    }

    @Test
    void shouldRefuseAUserWhoOnlyClaimsAnIdentity() throws Exception {
        // given
        Connection guest = connect("guest");
        Headers claims = new Headers()
                .put("Tenant", "acme")
                .put(NatsHeaders.REQUEST_INFO, "{\"acc\":\"SHOP\",\"user\":\"shop\"}");

        // when
        guest.jetStream().publish("orders.placed", claims, "tea".getBytes(UTF_8));
        Message reply =
                guest.requestWithTimeout("invoices.count", claims, null, LIMIT).join();

        // then
        assertThat(awaitHeaders("DEAD_LETTERS", 1).getFirst(NatsHeaders.DEAD_LETTER_CAUSE))
                .contains("Denied");
        assertThat(notes.attempts).isEmpty();
        assertThat(reply.getHeaders().getFirst(NatsHeaders.SERVICE_ERROR_CODE)).isEqualTo("500");
        assertThat(reply.getHeaders().getFirst("Tenant")).isEqualTo("acme");
    }
}
