package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.listener.jetstream.consumer.ClaimedMethods;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerProvisioner;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerWatch;
import dev.natsbroker.spring.listener.jetstream.consumer.MessageKeyOrder;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.ConsumerLimits;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;

/** What a listener does when its consumer has other subjects or settings than it has declared. */
@Tag("full")
class ChangedConsumerTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final ManualScheduler time = new ManualScheduler();
    private final Queue<String> handled = new ConcurrentLinkedQueue<>();

    private ConsumerSettings.Builder release(String... events) {
        return fixture.consumerSettings()
                .provision(Provision.UPDATE)
                .filterSubjects(Stream.of(events).map(fixture::subject).toArray(String[]::new));
    }

    private JetStreamListenerContainer listener(ConsumerSettings.Builder release) {
        return fixture.container(
                nats.connectionFactory(time),
                release,
                fixture.settings(),
                (message, ack) -> handled.add(JetStreamFixture.text(message)));
    }

    private JetStreamListenerContainer start(ConsumerSettings.Builder release) {
        JetStreamListenerContainer listener = listener(release);
        listener.start();
        return listener;
    }

    private void publish(String... events) throws Exception {
        for (String event : events) {
            fixture.publish(event, event);
        }
    }

    private ConsumerConfiguration consumer() throws Exception {
        return fixture.consumerInfo().getConsumerConfiguration();
    }

    /** As an operator does, or the starter of 0.5.0. */
    private void edit(UnaryOperator<ConsumerConfiguration.Builder> change) throws Exception {
        fixture.management()
                .updateConsumer(
                        fixture.stream(),
                        change.apply(ConsumerConfiguration.builder(consumer())).build());
    }

    private void narrowTo(String event) throws Exception {
        edit(consumer -> consumer.filterSubject(fixture.subject(event)));
    }

    private void passTimeUntil(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(100)).until(() -> {
            time.advance(ConsumerWatch.INTERVAL);
            return condition.call();
        });
    }

    private void createWorkQueue() throws Exception {
        fixture.management()
                .addStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .retentionPolicy(RetentionPolicy.WorkQueue)
                        .build());
    }

    @Test
    void shouldGoBackForASubjectThatWasTakenAway() throws Exception {
        fixture.createStream();
        publish("first");
        start(release("first", "a", "b"));
        fixture.awaitAllAcknowledged(1);

        edit(consumer -> consumer.filterSubjects(fixture.subject("first"), fixture.subject("a")));
        publish("b", "a");
        await().until(() -> handled.contains("a"));

        passTimeUntil(() -> handled.contains("b"));
        assertThat(handled).containsOnlyOnce("first");
    }

    @ParameterizedTest
    @EnumSource(names = {"CREATE", "NONE"})
    void shouldWaitForALostSubjectIfItMayNotUpdate(Provision provision) throws Exception {
        fixture.createStream();
        listener(release("a", "b")).provision();
        JetStreamListenerContainer listener = start(release("a", "b").provision(provision));

        narrowTo("a");
        publish("b", "a");
        passTimeUntil(() -> String.valueOf(listener.getProblem()).contains(fixture.subject("b")));
        edit(consumer -> consumer.filterSubjects(fixture.subject("a"), fixture.subject("b")));

        await().until(() -> handled.contains("b") && listener.getProblem() == null);
    }

    @Test
    void shouldNotHideALossThatNoInstanceHasSeen() throws Exception {
        fixture.createStream();
        listener(release("a", "b")).provision();
        narrowTo("a");
        listener(release("a", "b")).provision(); // nothing was skipped

        narrowTo("a");
        publish("a", "b");
        listener(release("a").maxAckPending(50)).provision();

        assertThatThrownBy(listener(release("a", "b"))::provision).hasMessageContaining("from sequence 2 on");
        listener(release("a", "b").provision(Provision.OVERWRITE)).provision();
    }

    @Test
    void shouldGoOnBehindManyMessagesOfADroppedSubjectUntilTheDropIsFinished() throws Exception {
        fixture.createStream();
        listener(release("a", "n")).provision();
        fixture.publishNumbers(1_200);
        publish("a");

        JetStreamListenerContainer listener = start(release("a"));
        await().until(() -> handled.contains("a"));
        assertThat(listener.getProblem()).isNull();
        listener(release("a").provision(Provision.OVERWRITE)).provision();

        fixture.awaitAllAcknowledged(1_201);
        passTimeUntil(() -> consumer().getMaxAckPending() == 1_000);
        assertThat(handled).containsExactly("a");
    }

    @Test
    void shouldSayWhenAWaitingMessageHoldsUpAnOrder() throws Exception {
        fixture.createStream();
        listener(release("a", "b").maxAckPending(1)).provision();
        publish("b", "a");

        JetStreamListenerContainer listener = start(release("a").maxAckPending(1));

        passTimeUntil(() -> listener.getProblem() != null);
        assertThat(listener.getProblem()).contains(fixture.subject("b"), "overwrite");
        start(release("a", "b").maxAckPending(1));
        passTimeUntil(() -> listener.getProblem() == null && handled.size() == 2);
        assertThat(handled).containsExactly("b", "a");
    }

    private JetStreamListenerContainer startWithDeadLetters(ConsumerSettings.Builder release) {
        JetStreamListenerContainer listener = fixture.container(
                nats.connectionFactory(time),
                release,
                fixture.settings().deadLetterSubject(fixture.deadLetters()),
                (message, ack) -> handled.add(JetStreamFixture.text(message)));
        listener.start();
        return listener;
    }

    private ConsumerSettings.Builder limitedBy(String limit, String... events) {
        return switch (limit) {
            case "key" -> release(events).orderByKey(true);
            case "token" -> release(events).orderByToken(2);
            default -> release(events).maxAckPending(Integer.parseInt(limit));
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "token", "1", "4"})
    void shouldMakeDeadLettersOfWhatHoldsUpOthersAfterARollback(String limit) throws Exception {
        // given
        fixture.createStream().createDeadLetterStream();
        listener(limitedBy(limit, "*.a", "*.b")).provision();
        for (int i = 0; i < 12; i++) {
            Headers key = new Headers().put("Nats-Msg-Key", "k" + i % 3);
            fixture.publish("k" + i % 3 + ".b", key, "b");
            fixture.publish("k" + i % 3 + ".a", key, "a");
        }

        // when
        JetStreamListenerContainer old = startWithDeadLetters(limitedBy(limit, "*.a"));
        passTimeUntil(() -> fixture.deadLetterCount() > 0);

        // then the others do not wait for as long again
        await().until(() -> handled.size() == 12);
        assertThat(handled).containsOnly("a");
        assertThat(old.getProblem()).isNull();

        // and a redrive brings them back
        old.stop();
        startWithDeadLetters(limitedBy(limit, "*.a", "*.b"));
        await().until(() -> handled.size() + fixture.deadLetterCount() == 24);
        nats.askUntilAnswered("$BROKER.API.REDRIVE.START.D" + fixture.stream().substring(1), "{}");
        await().until(() -> handled.size() == 24);
    }

    @Test
    void shouldMakeNoDeadLetterWhileAnInstanceOfItsReleaseRuns() throws Exception {
        // given: the other release keeps retrying its message
        fixture.createStream().createDeadLetterStream();
        ManualScheduler itsTime = new ManualScheduler();
        JetStreamListenerContainer next = fixture.container(
                nats.connectionFactory(itsTime),
                limitedBy("1", "a", "b"),
                fixture.settings(),
                (message, ack) -> ack.nak(Duration.ofMillis(10)));
        next.start();
        publish("b", "a");
        startWithDeadLetters(limitedBy("1", "a"));

        // when a minute passes
        for (int i = 0; i < 12; i++) {
            long deliveries = deliveries();
            time.advance(ConsumerWatch.INTERVAL);
            await().until(() -> {
                time.advance(Duration.ofMillis(10));
                itsTime.advance(Duration.ofMillis(500));
                return deliveries() > deliveries && !consumer().getMetadata().containsKey("spring.roll_call");
            });
            assertThat(fixture.deadLetterCount()).isZero();
        }

        // then only its end lets the others pass
        next.stop();
        passTimeUntil(() -> handled.contains("a") && fixture.deadLetterCount() == 1);
        assertThat(consumer().getMetadata().get("spring.roll_call")).matches("\\d+ " + fixture.subject("b"));
    }

    private long deliveries() throws Exception {
        return fixture.consumerInfo().getDelivered().getConsumerSequence();
    }

    @Test
    void shouldNameBothWaysOutAtTheStartOfARollbackWithoutDeadLetters() throws Exception {
        fixture.createStream();
        start(limitedBy("key", "a", "b")).stop();
        assertThat(log.lines()).noneMatch(line -> line.contains("hold up"));

        start(limitedBy("key", "a"));

        assertThat(log.lines())
                .anySatisfy(line ->
                        assertThat(line).contains(fixture.subject("b"), "Set a dead letter subject", "overwrite"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "100"})
    void shouldLetAMessageWaitThatHoldsUpNothing(String limit) throws Exception {
        fixture.createStream().createDeadLetterStream();
        listener(limitedBy(limit, "a", "b")).provision();
        publish("a", "b");

        startWithDeadLetters(limitedBy(limit, "a"));
        passTimeUntil(() -> fixture.consumerInfo().getDelivered().getConsumerSequence() > 13);

        assertThat(fixture.deadLetterCount()).isZero();
        assertThat(fixture.consumerInfo().getNumAckPending()).isOne();
    }

    @Test
    void shouldNotUseUpTheDeliveriesOfAWaitingMessage() throws Exception {
        fixture.createStream();
        listener(release("a", "b").maxDeliver(1)).provision();
        publish("b");
        JetStreamListenerContainer old = start(release("a").maxDeliver(1));
        await().until(() -> fixture.consumerInfo().getDelivered().getConsumerSequence() > 3);
        old.stop();

        start(release("a", "b").maxDeliver(1).provision(Provision.CREATE));

        passTimeUntil(() -> consumer().getMaxDeliver() == 1);
        assertThat(handled).containsExactly("b");
    }

    @Test
    void shouldLeaveADroppedSubjectOfAWorkQueueToItsNextConsumer() throws Exception {
        createWorkQueue();
        listener(release("a", "b")).provision();
        publish("b", "a");
        start(release("a"));
        await().until(() -> handled.contains("a"));

        listener(release("a").provision(Provision.OVERWRITE)).provision();
        await().until(() -> fixture.consumerInfo().getNumAckPending() == 0);

        start(ConsumerSettings.builder(fixture.stream(), "next").filterSubjects(fixture.subject("b")));
        await().until(() -> handled.contains("b"));
    }

    @Test
    void shouldGetTheEarlierJobsOfAnAddedSubject() throws Exception {
        createWorkQueue();
        publish("b", "a");
        start(release("a"));
        fixture.awaitAllAcknowledged(2);

        start(release("a", "b"));

        await().untilAsserted(() -> assertThat(handled).containsExactly("a", "b"));
    }

    @Test
    void shouldUseTheWiderConsumerOfAnOperatorAsItIs() throws Exception {
        fixture.createStream();
        listener(release("a", "b").provision(Provision.CREATE)).provision();
        publish("b");

        start(release("a").provision(Provision.NONE));

        await().until(() -> handled.contains("b"));
    }

    @Test
    void shouldRecognizeItsSubjectsBeyondAscii() throws Exception {
        fixture.createStream();
        publish("büro");

        start(release("büro"));

        await().until(() -> handled.contains("büro"));
    }

    @Test
    void shouldStopWhenThePayloadsAreTakenAway() throws Exception {
        fixture.createStream();
        JetStreamListenerContainer listener = start(release("a"));
        listener(release("a").headersOnly(true)).provision();
        assertThat(consumer().isHeadersOnly()).isFalse();

        edit(consumer -> consumer.headersOnly(true));

        passTimeUntil(() -> String.valueOf(listener.getProblem()).contains("headers_only"));
    }

    @Test
    void shouldRemoveAnOrderOnlyByOverwriting() throws Exception {
        fixture.createStream();
        listener(release("a").maxAckPending(1)).provision();

        listener(release("a").orderByKey(true)).provision();
        assertThat(MessageKeyOrder.maxAckPendingOf(consumer())).isOne();
        listener(release("a").orderByKey(true).provision(Provision.OVERWRITE)).provision();
        assertThat(MessageKeyOrder.maxAckPendingOf(consumer())).isEqualTo(1_000);
        listener(release("a").provision(Provision.OVERWRITE)).provision();
        assertThat(consumer().getMaxAckPending()).isEqualTo(1_000);
    }

    @Test
    void shouldEndWithTheSubjectsOfAllThatStartAtOnce() throws Exception {
        fixture.createStream();
        List<String> events = List.of("a", "b", "c", "d");
        List<JetStreamListenerContainer> listeners =
                events.stream().map(event -> listener(release(event))).toList();

        listeners.stream()
                .map(each -> CompletableFuture.runAsync(each::start, time::execute))
                .toList()
                .forEach(CompletableFuture::join);
        await().until(() -> listeners.stream().allMatch(each -> each.getProblem() == null));
        publish("a", "b", "c", "d");

        passTimeUntil(() -> handled.containsAll(events));
    }

    @Test
    void shouldGoBackAgainIfTheSubjectIsLostBeforeItsSkippedMessagesAreDelivered() throws Exception {
        fixture.createStream();
        var provisioner = provisioner(fixture.connection(), "a", "b");
        var reader = nats.client()
                .getConsumerContext(fixture.stream(), provisioner.consumer().getName());
        publish("b", "a");

        for (int loss = 0; loss < 2; loss++) {
            narrowTo("a");
            reader.next().ackSync(Duration.ofMinutes(1));
            provisioner.consumer();
        }

        assertThat(fixture.consumerInfo().getNumPending()).isEqualTo(2);
        assertThat(JetStreamFixture.text(reader.next())).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotSkipWhatAnotherListenerGoesBackForAtTheSameTime(boolean areLostTogether) throws Exception {
        // given
        fixture.createStream();
        ConsumerProvisioner ofA = provisioner(fixture.connection(), "a", "c");
        ConsumerProvisioner ofB = provisioner(
                afterFirstReset(areLostTogether ? withoutExtensions() : fixture.connection(), ofA::consumer), "b", "c");
        ofA.consumer();
        var reader = nats.client()
                .getConsumerContext(fixture.stream(), ofB.consumer().getName());
        edit(consumer -> areLostTogether
                ? consumer.filterSubjects(fixture.subject("c"))
                : consumer.filterSubjects(fixture.subject("b"), fixture.subject("c")));
        publish("a", "c");
        reader.next().ackSync(Duration.ofMinutes(1));
        assertThat(ofB.isUsable(fixture.consumerInfo())).isNotEqualTo(areLostTogether);
        narrowTo("c");
        publish("b", "c");
        reader.next().ackSync(Duration.ofMinutes(1));

        // when
        ofB.consumer();

        // then
        assertThat(JetStreamFixture.text(reader.next())).isEqualTo("a");
    }

    @Test
    void shouldNotSkipWhatAListenerWithFewerSubjectsHasYetToGoBackFor() throws Exception {
        // given: the older release has put its subject back, and is between its two resets
        fixture.createStream();
        CompletableFuture<Boolean> olderWaits = new CompletableFuture<>();
        CompletableFuture<Boolean> newerWaits = new CompletableFuture<>();
        ConsumerProvisioner older =
                provisioner(afterFirstReset(withoutExtensions(), () -> handOver(olderWaits, newerWaits)), "a", "c");
        CompletableFuture<ConsumerInfo> olderDone = new CompletableFuture<>();
        ConsumerProvisioner newer =
                provisioner(afterFirstReset(withoutExtensions(), () -> handOver(newerWaits, olderDone)), "a", "b", "c");
        older.consumer();
        var reader = nats.client()
                .getConsumerContext(fixture.stream(), newer.consumer().getName());
        narrowTo("c");
        publish("a", "b", "c");
        reader.next().ackSync(Duration.ofMinutes(1));
        olderDone.completeAsync(older::consumer, time::execute);
        await().until(olderWaits::isDone);

        // when
        newer.consumer();

        // then
        assertThat(JetStreamFixture.text(reader.next())).isEqualTo("a");
    }

    private static void handOver(CompletableFuture<Boolean> own, CompletableFuture<?> other) {
        own.complete(true);
        await().until(other::isDone);
    }

    @Test
    void shouldGoBackForAllSubjectsThatAreGivenBackOneByOne() throws Exception {
        fixture.createStream();
        ConsumerProvisioner provisioner = provisioner(fixture.connection(), "a", "b", "c");
        var reader = nats.client()
                .getConsumerContext(fixture.stream(), provisioner.consumer().getName());
        narrowTo("c");
        publish("a", "b", "c");
        reader.next().ackSync(Duration.ofMinutes(1));
        assertThat(provisioner.isUsable(fixture.consumerInfo())).isFalse();

        edit(consumer -> consumer.filterSubjects(fixture.subject("a"), fixture.subject("c")));
        provisioner.consumer();

        assertThat(JetStreamFixture.text(reader.next())).isEqualTo("a");
    }

    private ConsumerProvisioner provisioner(Connection connection, String... events) {
        return new ConsumerProvisioner(
                connection,
                release(events).build().declared(AckPolicy.Explicit),
                JetStreamOptions.defaultOptions(),
                null,
                null,
                1,
                ClaimedMethods.NONE);
    }

    /** A connection on which the response to the first reset of a consumer arrives only after an action. */
    private Connection afterFirstReset(Connection connection, Runnable action) {
        Runnable once = new FutureTask<>(action, true);
        return (Connection) intercept(connection, call -> {
            Object response = call.proceed();
            if (call.getMethod().getName().equals("request")
                    && response instanceof Message answer
                    && JetStreamFixture.text(answer).matches(".*\"(reset_seq|rewound)\".*")) {
                once.run();
            }
            return response;
        });
    }

    /** As to a server that ignores the headers of requests. */
    private Connection withoutExtensions() {
        return (Connection) intercept(fixture.connection(), call -> {
            if (call.getMethod().getName().equals("request") && call.getArguments()[1] instanceof Headers headers) {
                headers.clear();
            }
            return call.proceed();
        });
    }

    private static Object intercept(Object target, MethodInterceptor interceptor) {
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.addAdvice(interceptor);
        return proxy.getProxy();
    }

    @Test
    void shouldHandleAnotherSubjectThatNoReleaseHasClaimedOrDropped() throws Exception {
        fixture.createStream();
        listener(release("a", "b").provision(Provision.CREATE)).provision();
        publish("b");
        var unfinished = nats.client()
                .getConsumerContext(fixture.stream(), consumer().getDurable())
                .next();
        narrowTo("a");
        unfinished.nak();

        start(release("a").provision(Provision.CREATE));

        fixture.awaitAllAcknowledged(1);
        assertThat(handled).containsExactly("b");
    }

    @Test
    void shouldGoBackForAnAddedSubjectIfTheUpdateFailsAtFirst() throws Exception {
        fixture.management().addStream(withMaxAckPending(10));
        publish("b", "first");
        start(release("first", "a").maxAckPending(10));
        fixture.awaitAllAcknowledged(2);
        JetStreamListenerContainer next = start(release("first", "a", "b").maxAckPending(20));
        await().until(() -> next.getProblem() != null);
        publish("b", "a");
        fixture.awaitAllAcknowledged(4);

        fixture.management().updateStream(withMaxAckPending(20));

        passTimeUntil(() -> handled.contains("b"));
        assertThat(handled).containsOnlyOnce("first", "b");
    }

    private StreamConfiguration withMaxAckPending(int limit) {
        return StreamConfiguration.builder(fixture.streamConfiguration())
                .consumerLimits(ConsumerLimits.builder().maxAckPending(limit).build())
                .build();
    }
}
