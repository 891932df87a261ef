package dev.natsbroker.spring.listener.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.listener.jetstream.consumer.ClaimedMethods;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerProvisioner;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.TopologyException;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Three releases set up one consumer. One request is sent at a time, and a seed decides whose, when an instance dies, and when messages flow. Each
 * message is delivered, unless a start has failed and named its subject as lost.
 */
@Tag("full")
class InterleavedReleasesTest {
    private static final int STEPS = 90;

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final Semaphore paused = new Semaphore(0);
    private final Map<Long, String> undelivered = new TreeMap<>();
    private final Set<String> askedFor = new TreeSet<>();
    private final Set<String> reportedLost = new TreeSet<>();

    static LongStream seeds() {
        String given = System.getProperty("test.seed", "1..15");
        String[] range =
                given.replace("random", Long.toString(System.nanoTime())).split("\\.\\.", -1);
        return LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldSkipNothing(long seed) throws Exception {
        // given
        SplittableRandom random = new SplittableRandom(seed);
        boolean isWorkQueue = seed % 3 == 0;
        boolean hasOperator = seed % 3 == 1;
        fixture.management()
                .addStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .retentionPolicy(isWorkQueue ? RetentionPolicy.WorkQueue : RetentionPolicy.Limits)
                        .build());
        provisioner(fixture.connection(), "common").consumer();
        List<Release> releases = Stream.of("a", "b", "c").map(Release::new).toList();
        askedFor.addAll(isWorkQueue ? List.of("a", "b", "c") : List.of());

        // when
        for (int step = 0; step < STEPS; step++) {
            releases.get(random.nextInt(releases.size())).step(random.nextInt(10) == 0);
            if (hasOperator && step == STEPS / 2) {
                var narrowed =
                        ConsumerConfiguration.builder(fixture.consumerInfo().getConsumerConfiguration());
                fixture.management()
                        .updateConsumer(
                                fixture.stream(),
                                narrowed.filterSubject(fixture.subject("common"))
                                        .build());
            }
            if (random.nextInt(4) == 0) {
                publishAndRead();
            }
        }
        releases.forEach(Release::finish);
        publishAndRead();

        // then
        assertThat(undelivered.values()).as("skipped").isSubsetOf(reportedLost);
        assertThat(reportedLost).as("lost to another release").allMatch(event -> hasOperator);
    }

    private void publishAndRead() throws Exception {
        for (String event : askedFor) {
            undelivered.put(fixture.publish(event, event).getSeqno(), event);
        }
        fixture.publish("common", "moves the consumer on");
        String next = "$JS.API.CONSUMER.MSG.NEXT." + fixture.stream() + "." + fixture.consumer();
        Subscription inbox = fixture.connection().subscribe(fixture.connection().createInbox());
        for (long left = fixture.consumerInfo().getNumPending(); left > 0; left--) {
            fixture.connection().publish(next, inbox.getSubject(), JetStreamFixture.bytes("1"));
            Message message = inbox.nextMessage(Wait.LIMIT);
            undelivered.remove(message.metaData().streamSequence());
            message.ackSync(Wait.LIMIT);
        }
        inbox.unsubscribe();
    }

    private ConsumerProvisioner provisioner(Connection connection, String... events) {
        var settings = fixture.consumerSettings()
                .provision(Provision.UPDATE)
                .filterSubjects(Stream.of(events).map(fixture::subject).toArray(String[]::new));
        var options = JetStreamOptions.builder().requestTimeout(Wait.LIMIT).build();
        return new ConsumerProvisioner(
                connection, settings.build().declared(AckPolicy.Explicit), options, null, null, 1, ClaimedMethods.NONE);
    }

    private static final class Death extends Error {
        private static final long serialVersionUID = 1;
    }

    /** Runs one instance after another on a thread of its own, which stops before each request. */
    private final class Release {
        private final String event;
        private final Semaphore turn = new Semaphore(0);
        private final CompletableFuture<Void> run;
        private boolean dies;
        private int roundsLeft = Integer.MAX_VALUE;

        Release(String event) {
            this.event = event;
            this.run = CompletableFuture.runAsync(this::run, NatsScheduler.system());
            run.whenComplete((done, failure) -> paused.release());
            paused.acquireUninterruptibly();
        }

        private void run() {
            while (roundsLeft > 0) {
                try {
                    ConsumerProvisioner instance =
                            provisioner((Connection) stepwise(fixture.connection()), "common", event);
                    while (roundsLeft-- > 0) {
                        instance.consumer();
                        askedFor.add(event);
                    }
                } catch (TopologyException e) {
                    assertThat(e).hasMessageContaining("has lost the subjects");
                    reportedLost.add(event);
                } catch (Death expected) {
                    dies = false;
                }
            }
        }

        private Object stepwise(Object target) {
            ProxyFactory proxy = new ProxyFactory(target);
            proxy.addAdvice((MethodInterceptor) call -> {
                if (target instanceof JetStreamManagement
                        || call.getMethod().getName().equals("request")) {
                    paused.release();
                    turn.acquire();
                    if (dies) {
                        throw new Death();
                    }
                }
                Object result = call.proceed();
                return result instanceof JetStreamManagement ? stepwise(result) : result;
            });
            return proxy.getProxy();
        }

        void step(boolean isFatal) {
            assertThat(run).isNotDone();
            dies = isFatal;
            turn.release();
            paused.acquireUninterruptibly();
        }

        void finish() {
            roundsLeft = 1;
            while (!run.isDone()) {
                step(false);
            }
            run.join();
        }
    }
}
