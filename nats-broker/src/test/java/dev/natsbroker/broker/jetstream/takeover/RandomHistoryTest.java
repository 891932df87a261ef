package dev.natsbroker.broker.jetstream.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jwt.OperatorMode;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives stores a random {@link StoreHistory} on nats-server, takes them over, and rolls back. Even seeds are in operator mode, every third is a cluster.
 * Those are left to {@code -Dtest.seed}, because nats-server now and then drops a request after its own election.
 */
@Tag("full")
@Tag("reference")
@EnabledIfSystemProperty(named = "test.nats-server", matches = ".+")
class RandomHistoryTest {
    private Deployment deployment;

    @BeforeEach
    void open(@TempDir Path folder) {
        deployment = new Deployment(folder);
    }

    @AfterEach
    void close() {
        deployment.close();
    }

    @Sweep(2)
    void shouldServeWhatNatsServerServedAndLeaveItAWayBack(long seed) throws Exception {
        boolean isOperated = seed % 2 == 0;
        StoreHistory history = new StoreHistory(deployment, seed, seed % 3 == 0, isOperated);
        history.play();
        System.out.println("Seed " + seed + ": " + history);
        Map<String, String> served = history.served();
        boolean wasHealthy = history.isHealthy();
        history.stop(false);

        for (String server : history.servers) {
            followDryRun(history, server, isOperated);
        }
        List<NatsBroker> brokers = takeOver(history);
        Map<String, String> taken = AccountClient.describeAll(brokers.get(0).port(), history.accounts);
        for (String consumer : history.droppedConsumers) {
            assertThat(taken.remove(consumer)).as(consumer).isNotNull();
        }
        assertThat(AccountClient.differences(taken, served)).isEmpty();
        assertThat(deployment.log).noneMatch(line -> line.matches("(?i).*(damage|not stopped cleanly).*"));
        assertThat(deployment.log.stream().takeWhile(line -> !line.matches(".*(has taken over|To go on without it).*")))
                .noneMatch(line -> line.contains("RESCUE"));
        brokers.forEach(NatsBroker::stop);

        history.start();
        assertThat(history.served().keySet()).containsAll(served.keySet());
        Await.until("nats-server is as healthy as before", () -> !wasHealthy || history.isHealthy());
        history.stop(false);
        assertThatThrownBy(() -> deployment.start("S1")).hasMessageContaining("nats-server has run on this store");
    }

    /** Gives up the lost member if the dry run says that it is awaited. In operator mode, it does not know the accounts. */
    private void followDryRun(StoreHistory history, String server, boolean isOperated) throws IOException {
        List<String> report = new ArrayList<>();
        boolean isComplete = new DryRun(
                        Disk.system(), OperatorMode.withSystemAccount(deployment.options(server)), report::add)
                .run();

        List<String> abandoned = history.abandonedOn(server);
        List<String> leftOut = report.stream()
                .filter(line -> line.startsWith("Left out") || line.startsWith("Damaged"))
                .map(line -> line.replaceFirst("Left out: stream ('.*?') .*", "$1"))
                .toList();
        assertThat(leftOut).isSubsetOf(abandoned).containsAll(isOperated ? List.of() : abandoned);
        assertThat(isComplete).isEqualTo(leftOut.isEmpty());
        if (server.equals("S2") && report.toString().contains("Awaited: '" + StoreHistory.LOST_MEMBER)) {
            skip(server, List.of(ShortHash.of(StoreHistory.LOST_MEMBER)));
        }
    }

    /** Returns when all servers are healthy. Those with abandoned streams are not, until they are told to go on without. */
    private List<NatsBroker> takeOver(StoreHistory history) throws IOException {
        List<NatsBroker> brokers =
                new ArrayList<>(history.servers.stream().map(deployment::start).toList());
        for (int i = 0; i < brokers.size(); i++) {
            String server = history.servers.get(i);
            List<String> abandoned = history.abandonedOn(server);
            if (!abandoned.isEmpty()) {
                NatsBroker broker = brokers.get(i);
                Await.until(
                        () -> server + " reports " + abandoned + ": " + deployment.log,
                        () -> abandoned.stream()
                                .anyMatch(label -> problemsOf(broker).toString().contains("stream " + label)));
                assertThat(deployment.log).noneMatch(line -> line.contains("Delete '" + deployment.store(server)));
                broker.stop();
                skip(server, abandoned);
                brokers.set(i, deployment.start(server));
            }
        }
        Await.until(
                () -> "all are healthy: "
                        + brokers.stream().map(RandomHistoryTest::problemsOf).toList(),
                () -> brokers.stream().allMatch(broker -> problemsOf(broker).isEmpty()));
        return brokers;
    }

    private void skip(String server, List<String> names) throws IOException {
        Path file = deployment.store(server).resolveSibling("takeover.skip");
        Files.write(file, names, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static List<String> problemsOf(NatsBroker broker) {
        return JetStreamProblems.describe(broker.view().jetStream());
    }
}
