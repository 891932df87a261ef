package dev.natsbroker.broker.conformance.differential;

import static dev.natsbroker.broker.conformance.differential.Operation.MIRROR;
import static dev.natsbroker.broker.conformance.differential.Operation.STREAM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.conformance.ReferenceServer;
import dev.natsbroker.broker.conformance.WithNatsServer;
import dev.natsbroker.broker.jetstream.simulation.SimulatedReplicas;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.Sweep;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Our broker, alone and replicated, answers random scenarios like a single nats-server, which is never restarted.
 *
 * <p>A seed draws a stream and about 80 operations. The test compares each response, and after each operation the infos of the streams and consumers
 * and the republished messages. A restart, a step-down or a power failure must change nothing. It draws:
 *
 * <ul>
 *   <li>for the stream: retention, storage, limits, discard policy, rollups, TTLs, delete markers, subject transform, republishing, a mirror or
 *       source with its own limits.
 *   <li>for the consumers: ack policy, deliver policy, filters, {@code max_ack_pending}, {@code max_deliver}, {@code headers_only}.
 *   <li>for the operations: publishes with ids and expectations, atomic batches, purges, deletes, updates, gets, pulls, acks, naks, resets, expiry.
 * </ul>
 *
 * <p>On a difference, the test removes operations, settings and headers for as long as the difference remains, and prints the rest. nats-server does
 * some work after its response, so two states may differ for {@code differential.patience-millis}, by default a minute.
 */
@WithNatsServer
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RandomScenariosTest {
    /** How long two states may differ. A search over many seeds can lower it, at the risk of false reports. */
    private static final Duration PATIENCE =
            Duration.ofMillis(Long.getLong("differential.patience-millis", Await.LIMIT_MILLIS));

    private static final Duration PATIENCE_OF_SHRINKING = Duration.ofMillis(5);

    private record Outcome(Optional<Difference> difference, int steps, int admitted) {}

    @AutoClose
    private ReferenceServer reference;

    @AutoClose
    private SingleBroker single;

    @BeforeAll
    void startServers(@TempDir Path theirs, @TempDir Path ours) {
        reference = ReferenceServer.start("jetstream { store_dir: '" + theirs + "' }\n");
        single = new SingleBroker(ours);
        assumeThat(minorVersionOf(reference)).as("minor version of nats-server").isGreaterThanOrEqualTo(15);
        // After its last stream, nats-server removes an account's directory in the background, which can fail the next
        // creation.
        try (SocketEndpoint endpoint = new SocketEndpoint(reference.port())) {
            assertThat(endpoint.api("STREAM.CREATE.STAYS", "{'name':'STAYS'}")
                            .json()
                            .has("error"))
                    .isFalse();
        }
    }

    private static int minorVersionOf(ReferenceServer server) {
        try (RawClient client = RawClient.dial(server.port())) {
            return Integer.parseInt(client.readInfo().path("version").asString().split("\\.", -1)[1]);
        }
    }

    @Sweep(10)
    void shouldAnswerAlikeOnOneServer(long seed) {
        compare(seed, () -> single);
    }

    @Sweep(10)
    void shouldAnswerAlikeOnReplicas(long seed) {
        compare(seed, () -> new SimulatedReplicas(seed));
    }

    private void compare(long seed, Supplier<BrokerUnderTest> brokers) {
        List<Operation> scenario = ScenarioGenerator.scenario(seed);
        Outcome outcome = run(scenario, brokers, PATIENCE);
        System.out.printf("seed %d: %d of %d operations%n", seed, outcome.admitted(), scenario.size());
        outcome.difference().ifPresent(found -> {
            System.out.printf(
                    "Shrinking, because after %s:%n%s%n", scenario.get(outcome.steps() - 1), found.getMessage());
            List<Operation> shortest =
                    Shrinker.shrink(scenario.subList(0, outcome.steps()), part -> reproduces(found, part, brokers));
            Difference shown =
                    run(shortest, brokers, PATIENCE_OF_SHRINKING).difference().orElse(found);
            String steps = shortest.stream().map(Operation::toString).collect(Collectors.joining("\n  "));
            String report =
                    "With seed %d, after%n  %s%nthe servers differ:%n%s".formatted(seed, steps, shown.getMessage());
            System.out.println(report); // a long search shows its failures only at its end
            fail(report);
        });
    }

    private boolean reproduces(Difference found, List<Operation> part, Supplier<BrokerUnderTest> brokers) {
        try {
            return run(part, brokers, PATIENCE_OF_SHRINKING)
                    .difference()
                    .filter(found::isLike)
                    .isPresent();
        } catch (AssertionError noResponse) {
            return false; // another failure, which must not hide the one that was found
        }
    }

    private Outcome run(List<Operation> scenario, Supplier<BrokerUnderTest> brokers, Duration patience) {
        try (SocketEndpoint theirs = new SocketEndpoint(reference.port())) {
            BrokerUnderTest ours = brokers.get();
            for (Endpoint server : List.of(theirs, ours)) {
                server.api("STREAM.DELETE." + MIRROR, "");
                server.api("STREAM.DELETE." + STREAM, "");
                server.takeRepublished();
            }
            ScenarioRun run = new ScenarioRun(theirs, ours, patience);
            return new Outcome(run.run(scenario), run.steps(), run.admitted());
        }
    }
}
