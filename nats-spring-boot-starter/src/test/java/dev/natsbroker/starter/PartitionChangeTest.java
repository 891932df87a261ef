package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.client.producer.PartitionRouter;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.reactive.ReactiveDelivery;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import dev.natsbroker.spring.topology.PartitionProvisioning;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.StreamProvisioning;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.util.TestPropertyValues;
import reactor.core.Disposable;

@Tag("full")
class PartitionChangeTest extends PartitionChangeFixture {
    private static final String IDLE = "listens=false";
    private static final String DECLARED = "stream.consumers.billing.max-ack-pending=1000";

    @Override
    TestPropertyValues server() {
        return Applications.properties(TestServer.shared());
    }

    /** With a subscriber, a message to a former subject is not refused, so that its outcome is unknown. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetAnOldInstanceGoOn(boolean hasSubscriber) {
        var old = start(0);
        if (hasSubscriber) {
            connectionOf(old)
                    .createDispatcher(message -> {})
                    .subscribe(root + ".>")
                    .subscribe(name + ".>");
        }

        changeUnderTraffic(old, 2, IDLE);
        changeUnderTraffic(old, 6, IDLE);

        assertHandledOnceAndInOrder();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listener.mode=pull",
                "listener.mode=push order= listener.max-ack-pending=1",
                "listener.mode=ordered order= consumer="
            })
    void shouldReadABacklogOfSeveralChangesInOrder(String listener) {
        List.of(0, 1, 2, 4).forEach(count -> publish(start(count, IDLE)).join());

        start(0, listener.split(" "));

        assertHandledOnceAndInOrder();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream.retention=interest", "stream.retention=workqueue", "listener.deliver-policy=new"})
    void shouldKeepTheMessagesOfAListenerThatIsAway(String setting) {
        start(0, setting).close();
        List.of(0, 2, 4).forEach(count -> publish(start(count, IDLE, setting)).join());

        start(2, setting);

        assertHandledOnceAndInOrder();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldReportAFailedMessageThatHoldsUpANewPartition(int count) {
        start(count, IDLE)
                .getBean(JetStreamOperations.class)
                .to(root + ".placed")
                .key("other")
                .payload("no number")
                .publish();
        publish(start(2, IDLE)).join();

        var listening = start(2, "listener.retry.max-attempts=1");

        var listener = Objects.requireNonNull(
                listening.getBean(NatsListenerEndpointRegistry.class).getContainer("billing"));
        await().untilAsserted(() -> assertThat(listener.getProblem()).contains("waits for failed messages"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldRecognizeMessageIdsFromBeforeTheChange(int count) {
        var old = start(count, IDLE);
        IntStream.range(0, KEYS)
                .forEach(i -> message(old, i).messageId("old" + i).publish());

        var next = start(4, IDLE);

        for (int i = 0; i < KEYS; i++) {
            assertThat(message(next, i).messageId("old" + i).publish().isDuplicate())
                    .isTrue();
            assertThat(message(next, i).messageId("new" + i).publish().isDuplicate())
                    .isFalse();
        }
    }

    /** The preparation takes four writes. */
    @ParameterizedTest
    @CsvSource({"0,1", "0,4", "0,5", "0,6", "2,1", "2,4", "2,5", "2,6", "2,7"})
    void shouldSurviveACrashAndARollback(int count, int writes) {
        start(count).close();
        var old = start(count, IDLE);
        publish(old).join();

        crashAfter(writes, connectionOf(old), count + 2);
        CompletableFuture<?> waiting = publish(old);
        var restarted = start(count, IDLE, "nats.jetstream.provision=overwrite");
        waiting.join();
        publish(restarted).join();
        publish(start(count + 2)).join();

        assertHandledOnceAndInOrder();
    }

    @Test
    void shouldLetARunningInstanceFinishAfterACrash() {
        var old = start(0);

        crashAfter(5, connectionOf(old), 2);
        message(old, published.incrementAndGet()).publish();

        assertHandledOnceAndInOrder();
    }

    @Test
    void shouldLetAThrottledInstanceFinishAfterACrash() throws Exception {
        start(0).close();
        Connection connection = connectionOf(start(0, IDLE, "nats.connect-timeout=2s"));
        crashAfter(5, connection, 2);

        for (int i = 0; i < 400; i++) {
            connection.publish(root + ".placed." + i, new byte[64 << 10]);
        }

        JetStreamManagement api = connection.jetStreamManagement();
        await().ignoreExceptions()
                .until(() -> api.getStreamInfo(name + "-0").getStreamState().getMsgCount()
                                + api.getStreamInfo(name + "-1")
                                        .getStreamState()
                                        .getMsgCount()
                        == 400);
    }

    @Test
    void shouldKeepTheSubjectsReservedBetweenTheSwitchAndTheOpening() throws Exception {
        start(0).close();
        Connection connection = connectionOf(start(0, IDLE, "nats.jetstream.provision=none"));
        PartitionRouter router = PartitionRouter.of(connection);
        assertThat(router.discoverOften(root + ".placed")).isFalse();

        crashAfter(5, connection, 2);

        assertThat(router.discoverOften(root + ".placed"))
                .as("a result is for a stream")
                .isTrue();
        StreamConfiguration rival = StreamConfiguration.builder()
                .name("RIVAL")
                .subjects(root + ".>")
                .build();
        assertThatThrownBy(() -> new StreamProvisioning(connection, JetStreamOptions.defaultOptions(), Provision.CREATE)
                        .provision(rival))
                .hasMessageContaining("exists with 2 partitions");
    }

    @ParameterizedTest
    @CsvSource({"0,''", "2,-0", "2,-2"})
    void shouldKeepAnEditThatArrivesJustBeforeItsUpdate(int count, String suffix) throws Exception {
        start(count).close();
        Connection connection = connectionOf(start(count, IDLE, "nats.jetstream.provision=none"));
        JetStreamManagement api = connection.jetStreamManagement();
        String stream = name + suffix;
        AtomicInteger updates = new AtomicInteger();
        MethodInterceptor editing = call -> {
            if (isUpdate(call)
                    && String.valueOf(call.getArguments()[0]).endsWith(stream)
                    && updates.getAndIncrement() == 0) {
                StreamConfiguration present = api.getStreamInfo(stream).getConfiguration();
                api.updateStream(StreamConfiguration.builder(present)
                        .description("edited")
                        .build());
            }
            return call.proceed();
        };

        provision(proxy(Connection.class, connection, editing), count + 2);

        assertThat(api.getStreamInfo(stream).getConfiguration().getDescription())
                .isEqualTo("edited");
    }

    private void crashAfter(int writes, Connection connection, int count) {
        AtomicInteger left = new AtomicInteger(writes);
        MethodInterceptor crashing = call -> {
            boolean isWrite = isUpdate(call) || call.getMethod().getName().matches("(add|create|update).*");
            if (isWrite && left.decrementAndGet() < 0) {
                throw new IllegalStateException("crashed");
            }
            return call.proceed();
        };
        Connection doomed = proxy(Connection.class, connection, call -> {
            Object result = isUpdate(call) ? crashing.invoke(call) : call.proceed();
            return result instanceof JetStreamManagement api ? proxy(JetStreamManagement.class, api, crashing) : result;
        });
        assertThatThrownBy(() -> provision(doomed, count)).hasStackTraceContaining("crashed");
    }

    private static boolean isUpdate(MethodInvocation call) {
        return call.getMethod().getName().equals("request")
                && String.valueOf(call.getArguments()[0]).contains(".STREAM.UPDATE.");
    }

    private void provision(Connection connection, int count) {
        Partitioning wanted = new Partitioning(name, count, null, List.of(root + ".>"));
        StreamConfiguration declared = wanted.declare(StreamConfiguration.builder()
                .name(name)
                .storageType(StorageType.Memory)
                .build());
        new PartitionProvisioning(connection, JetStreamOptions.defaultOptions(), Provision.UPDATE)
                .provision(declared, wanted);
    }

    private static <T> T proxy(Class<T> type, T target, MethodInterceptor interceptor) {
        ProxyFactory factory = new ProxyFactory(type, interceptor);
        factory.setTarget(target);
        return type.cast(factory.getProxy());
    }

    @Test
    void shouldGoOnWhenTheRetiredStreamIsDeleted() throws Exception {
        publish(start(0, IDLE)).join();
        var next = start(2);
        assertHandledOnceAndInOrder();

        connectionOf(next).jetStreamManagement().deleteStream(name);
        message(next, published.incrementAndGet()).messageId("after").publish();
        publish(start(0)).join();

        assertHandledOnceAndInOrder();
    }

    @Test
    void shouldFetchInOrder() {
        List.of(0, 2, 4).forEach(count -> publish(start(count, IDLE, DECLARED)).join());
        JetStreamOperations jetStream = start(0, IDLE).getBean(JetStreamOperations.class);

        await().until(() -> {
            for (var message : jetStream.fetch(name, "billing", 6, Duration.ZERO, String.class)) {
                handled.add(Integer.valueOf(message.getPayload()));
                message.ack();
            }
            return handled.size() >= published.get();
        });

        assertHandledOnceAndInOrder();
    }

    @Test
    void shouldLetAReactiveConsumerFollow() {
        var old = start(0, IDLE, DECLARED);
        Disposable consuming = old.getBean(ReactiveJetStreamOperations.class)
                .consume(name, "billing", String.class)
                .doOnNext(delivery -> handled.add(Integer.valueOf(delivery.value())))
                .concatMap(ReactiveDelivery::ack)
                .subscribe();
        publish(old).join();

        publish(start(2, IDLE)).join();

        assertHandledOnceAndInOrder();
        consuming.dispose();
    }

    @Test
    void shouldLetAReactiveConsumerFollowAfterItsContextWasStopped() {
        var old = start(2, IDLE, DECLARED);
        Disposable consuming = old.getBean(ReactiveJetStreamOperations.class)
                .consume(name, "billing", String.class)
                .doOnNext(delivery -> handled.add(Integer.valueOf(delivery.value())))
                .concatMap(delivery -> delivery.ackConfirmed(LIMIT))
                .subscribe();
        publish(old).join();
        assertHandledOnceAndInOrder();
        old.stop();
        old.start();

        publish(start(4, IDLE)).join();

        assertHandledOnceAndInOrder();
        consuming.dispose();
    }

    @ParameterizedTest
    @CsvSource({
        "2, 3, order=key, or a multiple",
        "4, 2, order=key, or a multiple",
        "2, 4, nats.jetstream.provision=create, provision=update",
        "0, 2, nats.jetstream.provision=create, provision=update",
        "0, 2, stream.subjects=other.>, would lose its subject",
        "0, 2, stream.subjects=ROOT.{id} stream.partition-by=id, ordered by another key"
    })
    void shouldRefuseAndChangeNothing(int before, int after, String settings, String reason) throws Exception {
        var old = start(before);
        List<String> streams = connectionOf(old).jetStreamManagement().getStreamNames();

        assertThatThrownBy(() -> start(after, settings.replace("ROOT", root).split(" ")))
                .hasStackTraceContaining(reason);

        assertThat(connectionOf(old).jetStreamManagement().getStreamNames()).isEqualTo(streams);
        publish(old).join();
        assertHandledOnceAndInOrder();
    }
}
