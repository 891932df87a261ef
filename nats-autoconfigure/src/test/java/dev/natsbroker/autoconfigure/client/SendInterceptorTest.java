package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.core.RequestMany;
import dev.natsbroker.spring.exchange.EnableNatsExchanges;
import dev.natsbroker.spring.exchange.NatsExchange;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import dev.natsbroker.spring.reactive.ReactiveNatsOperations;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.transaction.Outbox;
import dev.natsbroker.spring.transaction.ReactiveTransactionalPublisher;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcAutoConfiguration;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.retry.Retry;

/** The interceptor appends its header, so a second call for a message would show as a second value. */
@Tag("full")
class SendInterceptorTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private static final ScopedValue<String> TENANT = ScopedValue.newInstance();
    private static final String REFUSED = "refused";

    private final String name = "S" + NUID.nextGlobal();
    private final String stored = name + ".stored";
    private final String core = "core." + name;
    private final Tenants tenants = new Tenants();

    private final ApplicationContextRunner withoutInterceptor = NATS.contextRunner()
            .withPropertyValues(
                    "name=" + name,
                    "nats.jetstream.streams." + name + ".subjects=" + name + ".>",
                    "nats.jetstream.streams." + name + ".allow-atomic-publish=true",
                    "nats.jetstream.streams." + name + ".allow-message-schedules=true");
    private final ApplicationContextRunner runner = withoutInterceptor.withBean(Tenants.class, () -> tenants);
    private final ApplicationContextRunner withDatabase = runner.withConfiguration(AutoConfigurations.of(
            NatsOutboxAutoConfiguration.class,
            DataSourceAutoConfiguration.class,
            DataSourceTransactionManagerAutoConfiguration.class,
            TransactionAutoConfiguration.class));

    @Order(1)
    static class Tenants implements SendInterceptor {
        final List<String> subjects = new CopyOnWriteArrayList<>();

        @Override
        public void intercept(String subject, Headers headers) {
            subjects.add(subject);
            if (TENANT.orElse("").equals(REFUSED) || subject.endsWith(REFUSED)) {
                throw new UnsupportedOperationException(REFUSED);
            }
            headers.add("Tenant", TENANT.orElse("none"));
        }
    }

    private static void as(String tenant, Runnable action) {
        ScopedValue.where(TENANT, tenant).run(action);
    }

    private static Subscription listen(ApplicationContext context, String subject) throws Exception {
        Connection connection = context.getBean(Connection.class);
        Subscription subscription = connection.subscribe(subject);
        connection.flush(LIMIT);
        return subscription;
    }

    /** The payloads and tenants of the next messages. */
    private static List<String> next(Subscription subscription, int count) throws InterruptedException {
        List<String> all = new ArrayList<>();
        while (all.size() < count) {
            Message message = subscription.nextMessage(LIMIT);
            all.add(describe(message.getData(), message.getHeaders()));
        }
        return all;
    }

    private List<String> awaitStored(ApplicationContext context, int count) throws Exception {
        var streams = context.getBean(Connection.class).jetStreamManagement();
        await().until(() -> streams.getStreamInfo(name).getStreamState().getMsgCount() == count);
        List<String> all = new ArrayList<>();
        for (int sequence = 1; sequence <= count; sequence++) {
            var message = streams.getMessage(name, sequence);
            all.add(describe(message.getData(), message.getHeaders()));
        }
        return all;
    }

    private static String describe(byte @Nullable [] payload, @Nullable Headers headers) {
        return (payload == null ? "" : new String(payload, StandardCharsets.UTF_8))
                + (headers == null ? null : headers.get("Tenant"));
    }

    @Test
    void shouldRunOnceForEachCallOfTheCoreTemplate() {
        runner.withBean(Responders.class).run(context -> {
            NatsOperations nats = context.getBean(NatsOperations.class);
            Subscription seen = listen(context, core + ".echo");

            as("acme", () -> {
                nats.publish(core + ".echo", "a");
                nats.to(core + ".{action}", "echo").payload("b").publish();
                nats.request(core + ".echo", "c", String.class);
                nats.requestAsync(core + ".echo", "d", String.class).join();
                nats.to(core + ".echo")
                        .payload("e")
                        .requestMany(RequestMany.within(LIMIT).atMost(1), String.class);
            });

            assertThat(next(seen, 5)).containsExactly("a[acme]", "b[acme]", "c[acme]", "d[acme]", "e[acme]");
        });
    }

    @Test
    void shouldRunOnceForEachMessageOfTheStreamTemplate() {
        runner.run(context -> {
            JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);

            as("acme", () -> {
                jetStream.publish(stored, "a");
                jetStream.publishAsync(stored, "key", "b").join();
                jetStream.atomicBatch().add(stored, "c").add(stored, "d").commit();
                jetStream
                        .to(stored)
                        .payload("e")
                        .deliverAfter(Duration.ofHours(1))
                        .publish();
            });

            assertThat(awaitStored(context, 5)).containsExactly("a[acme]", "b[acme]", "c[acme]", "d[acme]", "e[acme]");
            assertThat(tenants.subjects).hasSize(5).containsOnly(stored);
        });
    }

    @Test
    void shouldSeeTheCallersHeadersAndLeaveThemUnchanged() {
        runner.run(context -> {
            JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);
            Headers shared = new Headers(new Headers().put("Tenant", "own"), true);
            var message =
                    MessageBuilder.withPayload("b").setHeader("Tenant", "own").build();

            jetStream.to(stored).payload("a").headers(shared).publish();
            jetStream.publish(stored, message);
            context.getBean(TransactionalPublisher.class).publish(stored, "c", shared);

            assertThat(awaitStored(context, 3)).containsExactly("a[own, none]", "b[own, none]", "c[own, none]");
            assertThat(shared.get("Tenant")).containsExactly("own");
        });
    }

    @Test
    void shouldReplaceAndRemoveTheCallersHeaders() {
        withoutInterceptor
                .withBean(
                        SendInterceptor.class,
                        () -> (subject, headers) ->
                                headers.put("Tenant", "acme").remove("Secret"))
                .run(context -> {
                    Subscription seen = listen(context, core);

                    context.getBean(NatsOperations.class)
                            .publish(
                                    core,
                                    MessageBuilder.withPayload(List.of(1))
                                            .setHeader("Tenant", "own")
                                            .setHeader("Secret", "s")
                                            .build());

                    Headers sent = seen.nextMessage(LIMIT).getHeaders();
                    assertThat(sent.get("Tenant")).containsExactly("acme");
                    assertThat(sent.keySet()).contains("Content-Type").doesNotContain("Secret");
                });
    }

    @Test
    void shouldSendNothingIfItThrows() {
        runner.run(context -> {
            JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);
            NatsOperations nats = context.getBean(NatsOperations.class);
            List<Runnable> sends = List.of(
                    () -> nats.publish(stored, "x"),
                    () -> nats.requestAsync(stored, "x", String.class).cancel(false),
                    () -> jetStream.publish(stored, "x"),
                    () -> jetStream.publishAsync(stored, "x").cancel(false),
                    () -> context.getBean(ReactiveNatsOperations.class)
                            .publish(stored, "x")
                            .block(LIMIT),
                    () -> context.getBean(ReactiveJetStreamOperations.class)
                            .publish(stored, "x")
                            .block(LIMIT),
                    () -> context.getBean(TransactionalPublisher.class).publish(stored, "x"));

            sends.forEach(send -> assertThatThrownBy(() -> as(REFUSED, send)).hasMessage(REFUSED));
            assertThatThrownBy(jetStream.atomicBatch().add(stored, "x").add(name + "." + REFUSED, "x")::commit)
                    .hasMessage(REFUSED);
            jetStream.publish(stored, "marker");

            assertThat(awaitStored(context, 1)).containsExactly("marker[none]");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"Nats-Msg-Id", "Nats-Msg-Key", NatsHeaders.MESSAGE_KEY})
    void shouldRefuseAnIdOrAKey(String header) {
        withoutInterceptor
                .withBean(SendInterceptor.class, () -> (subject, headers) -> headers.put(header, "1"))
                .run(context -> assertThatThrownBy(
                                () -> context.getBean(JetStreamOperations.class).publish(stored, "x"))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("has changed its header '" + header + "'"));
    }

    @Test
    void shouldCountItsHeadersAgainstTheLimit() {
        runner.run(context -> {
            String large = "x".repeat((int) context.getBean(Connection.class).getMaxPayload());

            assertThatThrownBy(() -> as(
                            large, () -> context.getBean(NatsOperations.class).publish(core, "x")))
                    .isInstanceOf(PayloadTooLargeException.class);
        });
    }

    @Order(0)
    record First(NatsOperations nats, JetStreamOperations jetStream, TransactionalPublisher publisher)
            implements SendInterceptor {
        @Override
        public void intercept(String subject, Headers headers) {
            headers.add("Tenant", "first");
        }
    }

    @Test
    void shouldFollowTheOrderAndAllowInjectedTemplates() {
        runner.withBean(First.class).run(context -> {
            context.getBean(First.class).jetStream().publish(stored, "a");
            context.getBean(First.class).publisher().publish(stored, "b");

            assertThat(awaitStored(context, 2)).containsExactly("a[first, none]", "b[first, none]");
        });
    }

    @Test
    void shouldBeSetOnHandMadeTemplatesAndPublishers() {
        withoutInterceptor.run(context -> {
            NatsConnectionFactory connections = context.getBean(NatsConnectionFactory.class);
            PayloadConverters converters = new PayloadConverters();
            NatsTemplate nats = new NatsTemplate(connections, converters);
            JetStreamTemplate jetStream = new JetStreamTemplate(connections, converters);
            TransactionalPublisher publisher = new TransactionalPublisher(
                    message -> jetStream
                            .to(message.getSubject())
                            .payload(message.getData())
                            .headers(message.getHeaders())
                            .publish(),
                    converters);
            nats.setSendInterceptors(List.of(tenants));
            jetStream.setSendInterceptors(List.of(tenants));
            publisher.setSendInterceptors(List.of(tenants));

            jetStream.publish(stored, "a");
            publisher.publish(stored, "b");
            nats.publish(stored, "c");

            assertThat(awaitStored(context, 3)).containsExactly("a[none]", "b[none]", "c[none]");
        });
    }

    @Test
    void shouldRunOnTheThreadThatSubscribes() {
        runner.withBean(Responders.class).run(context -> {
            ReactiveNatsOperations nats = context.getBean(ReactiveNatsOperations.class);
            Subscription seen = listen(context, core + ".*");
            List<Mono<?>> sends = List.of(
                    nats.publish(core + ".{literal}", "a"),
                    nats.request(core + ".echo", "b", String.class),
                    nats.to(core + ".echo").payload("c").header("Tenant", "own").publish(),
                    context.getBean(ReactiveJetStreamOperations.class).publish(stored, "d", "id"));
            assertThat(tenants.subjects).isEmpty();

            as("acme", () -> sends.forEach(send -> send.block(LIMIT)));

            assertThat(next(seen, 3)).containsExactly("a[acme]", "b[acme]", "c[own, acme]");
            assertThat(awaitStored(context, 1)).containsExactly("d[acme]");
        });
    }

    @Test
    void shouldHaveTheScopedValuesOfTheContextAlsoInARetryOnAnotherThread() {
        runner.run(context -> {
            AtomicBoolean hasFailed = new AtomicBoolean();

            context.getBean(ReactiveJetStreamOperations.class)
                    .publish(stored, "a")
                    .filter(ack -> hasFailed.getAndSet(true))
                    .single()
                    .retryWhen(Retry.fixedDelay(1, Duration.ofMillis(1)))
                    .contextWrite(Context.of(TENANT, "acme"))
                    .block(LIMIT);

            assertThat(awaitStored(context, 2)).containsExactly("a[acme]", "a[acme]");
        });
    }

    @NatsExchange("core.${name}")
    interface Client {
        @NatsExchange("echo")
        String ask(String text);

        @NatsExchange("echo")
        Mono<String> askLater(String text);

        @NatsExchange("echo")
        Mono<Void> tell(String text);
    }

    @NatsExchange(value = "core.${name}", connection = "other")
    interface OtherClient {
        @NatsExchange("echo")
        String ask(String text);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableNatsExchanges(clients = {Client.class, OtherClient.class})
    static class Clients {}

    @Test
    void shouldRunForTypedClientsAndNamedConnections() {
        runner.withBean(Responders.class)
                .withUserConfiguration(Clients.class)
                .withPropertyValues(
                        "nats.connections.other.servers=" + NATS.broker().clientUri())
                .run(context -> {
                    Client client = context.getBean(Client.class);
                    Subscription seen = listen(context, core + ".echo");

                    client.tell("a").contextWrite(Context.of(TENANT, "acme")).block(LIMIT);
                    client.askLater("b")
                            .contextWrite(Context.of(TENANT, "acme"))
                            .block(LIMIT);
                    as("acme", () -> {
                        client.ask("c");
                        context.getBean(OtherClient.class).ask("d");
                        context.getBean("otherNatsTemplate", NatsOperations.class)
                                .publish(core + ".echo", "e");
                        context.getBean("otherReactiveJetStreamTemplate", ReactiveJetStreamOperations.class)
                                .publish(stored, "f")
                                .block(LIMIT);
                    });

                    assertThat(next(seen, 5)).containsExactly("a[acme]", "b[acme]", "c[acme]", "d[acme]", "e[acme]");
                    assertThat(awaitStored(context, 1)).containsExactly("f[acme]");
                });
    }

    static class Responders {
        @Subscribe("core.${name}.echo")
        String echo(String text) {
            return text;
        }

        @Subscribe("core.${name}.later")
        CompletableFuture<List<Integer>> later() {
            return CompletableFuture.supplyAsync(() -> List.of(1));
        }

        @Subscribe("core.${name}.nothing")
        Optional<String> nothing() {
            return Optional.empty();
        }

        @Subscribe("core.${name}.fail")
        String fail() {
            throw new IllegalStateException("expected");
        }

        @Subscribe("core.${name}.forward")
        @SendTo({"${name}.one", "${name}.two"})
        String forward(String text) {
            return text;
        }
    }

    @NatsService(name = "shop", version = "1.0.0")
    static class Service {
        @NatsEndpoint(subject = "core.${name}.service")
        String get() {
            return "served";
        }
    }

    @Test
    void shouldRunForRepliesAndTheResultsOfSubscribers() {
        runner.withBean(Responders.class).withBean(Service.class).run(context -> {
            Connection connection = context.getBean(Connection.class);

            for (String action : List.of("echo", "later", "later", "nothing", "fail", "service")) {
                Message reply = connection.request(core + "." + action, new byte[] {'a'}, LIMIT);
                assertThat(reply.getHeaders().get("Tenant")).as(action).containsExactly("none");
            }
            connection.publish(core + ".forward", new byte[] {'a'});

            assertThat(awaitStored(context, 2)).containsExactly("a[none]", "a[none]");
        });
    }

    static class Forwarder {
        @JetStreamListener(stream = "${name}", consumer = "c", subjects = "${name}.stored", inbox = "${inbox}")
        @SendTo("${name}.result")
        String on(String text) {
            return text + "!";
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRunForTheResultsOfStreamListeners(boolean inbox) {
        withDatabase
                .withBean(Forwarder.class)
                .withPropertyValues("inbox=" + inbox, "nats.outbox.enabled=true")
                .run(context -> {
                    as("acme", () -> context.getBean(JetStreamOperations.class).publish(stored, "key", "a"));

                    assertThat(awaitStored(context, 2)).containsExactly("a[acme]", "a![none]");
                    assertThat(tenants.subjects).containsExactly(stored, name + ".result");
                });
    }

    static class Refused {
        @JetStreamListener(
                stream = "${name}",
                consumer = "c",
                subjects = "${name}.stored",
                maxAttempts = "1",
                deadLetter = "${name}.dead")
        @SendTo({"${name}.result", "${name}." + REFUSED})
        String on(String text) {
            return text + "!";
        }
    }

    @Test
    void shouldFailTheListenersCallAndNotRunForDeadLettersOrBuckets() {
        runner.withBean(Refused.class)
                .withPropertyValues("nats.jetstream.key-value-buckets.settings.storage=memory")
                .run(context -> {
                    context.getBean(KeyValueOperations.class)
                            .bucket("settings", String.class)
                            .put("a", "b");
                    as("acme", () -> context.getBean(JetStreamOperations.class).publish(stored, "a"));

                    assertThat(awaitStored(context, 2)).containsExactly("a[acme]", "a[acme]");
                    assertThat(tenants.subjects).containsExactly(stored, name + ".result", name + "." + REFUSED);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats.outbox.enabled=true", "nats.after-commit=jetstream", "nats.after-commit=core"})
    void shouldRunBeforeTheCommitAndNotAfterIt(String property) {
        withDatabase.withPropertyValues("nats.outbox.enabled=false", property).run(context -> {
            TransactionalPublisher publisher = context.getBean(TransactionalPublisher.class);

            context.getBean(TransactionTemplate.class).executeWithoutResult(transaction -> {
                as("acme", () -> publisher.publish(stored, "a"));
                assertThatThrownBy(() -> as(REFUSED, () -> publisher.publish(stored, "x")))
                        .hasMessage(REFUSED);
                as("other", () -> publisher.publishInOrder(stored, stored, "b"));
            });

            assertThat(awaitStored(context, 2)).containsExactly("a[acme]", "b[other]");
            assertThat(tenants.subjects).hasSize(3);
        });
    }

    @Test
    void shouldRunForMessagesThatAreAddedToTheOutboxDirectly() {
        withDatabase.withPropertyValues("nats.outbox.enabled=true").run(context -> {
            Message message = new NatsMessage(stored, null, new byte[] {'a'});

            as("acme", () -> context.getBean(Outbox.class).add("key", message));

            assertThat(awaitStored(context, 1)).containsExactly("a[acme]");
            assertThat(message.getHeaders()).isNull();
        });
    }

    @Test
    void shouldRunForTheReactiveOutbox() {
        runner.withConfiguration(AutoConfigurations.of(
                        NatsOutboxAutoConfiguration.class,
                        R2dbcAutoConfiguration.class,
                        R2dbcTransactionManagerAutoConfiguration.class))
                .withPropertyValues("spring.r2dbc.name=" + name, "nats.outbox.enabled=true")
                .run(context -> {
                    Mono<Void> publish = context.getBean(ReactiveTransactionalPublisher.class)
                            .publish(stored, "a");

                    assertThatThrownBy(() -> as(REFUSED, () -> publish.block(LIMIT)))
                            .hasMessage(REFUSED);
                    publish.contextWrite(Context.of(TENANT, "acme")).block(LIMIT);

                    assertThat(awaitStored(context, 1)).containsExactly("a[acme]");
                });
    }
}
