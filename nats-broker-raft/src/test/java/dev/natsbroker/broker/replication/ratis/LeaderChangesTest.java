package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reasons that servers log for a change of leader. A busy machine causes changes of its own, so each test repeats its fault. */
@Tag("full")
class LeaderChangesTest {
    private TestGroup group;

    private interface Fault {
        /** Returns when the term of {@code leader} is over, and the fault as well. */
        void strike(TestMember leader, long term);
    }

    @BeforeEach
    void found(@TempDir Path directory) {
        group = new TestGroup(directory, 3);
    }

    @AfterEach
    void close() {
        group.close();
    }

    private void expect(String reason, Fault fault) {
        Pattern line = Pattern.compile("JetStream cluster group 'group' " + reason);
        group.await("the line " + line, () -> {
            TestMember leader = group.leader();
            fault.strike(leader, leader.term());
            group.commit("next");
            return group.members.stream()
                    .flatMap(member -> member.leaderChanges.stream())
                    .anyMatch(line.asMatchPredicate());
        });
    }

    private void awaitSuccessor(long term) {
        group.await("a successor", () -> group.members.stream().anyMatch(each -> each.leads() && each.term() > term));
    }

    private void handOver(TestMember leader, long term) {
        String successor = group.member((group.members.indexOf(leader) + 1) % 3).name;
        leader.log
                .transferLeadership(successor, "it rains")
                .exceptionally(failure -> null)
                .join();
    }

    private void cutOff(TestMember leader, long term) {
        group.isolate(leader.name);
        awaitSuccessor(term);
        group.await("the end of its term", () -> !leader.leads());
        group.heal();
    }

    @Test
    void shouldNameBothSidesOfATransfer() {
        expect(
                "is no longer led by this server after term \\d+: it has handed over to server 's.' because it rains",
                this::handOver);
        expect("is led by this server in term \\d+: server 's.' has handed over", this::handOver);
    }

    @Test
    void shouldNameTheSilenceOnBothSidesOfAPartition() {
        expect(
                "is no longer led by this server after term \\d+: no majority has responded for \\d{3,} ms",
                this::cutOff);
        expect("is led by this server in term \\d+: server 's.' has been silent for \\d{3,} ms", this::cutOff);
    }

    @Test
    void shouldNameAStalledDisk() {
        expect(".*: its disk does not respond", (leader, term) -> {
            CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
            leader.disk.observe(diskAnswers::join);
            try {
                leader.propose("stalls");
                awaitSuccessor(term);
            } finally {
                diskAnswers.complete(null);
            }
        });
    }

    /** Its worker sends the heartbeats, so it is held up with them. */
    @Test
    void shouldNameAPause() {
        expect(
                ".*: this process was paused or overloaded for \\d{3,} ms. .*jetstream.election_timeout",
                (leader, term) -> {
                    var resumed = new CompletableFuture<Boolean>().completeOnTimeout(true, 500, TimeUnit.MILLISECONDS);
                    group.network.overhear(leader.name, message -> resumed.join());
                    cutOff(leader, term);
                });
    }

    @Test
    void shouldLogTheBeginningAndTheEndOfEachTermOnce() {
        expect(".*: its replica has stopped", (leader, term) -> group.reopen(leader));

        group.members.forEach(member -> member.log.close());
        for (TestMember member : group.members) {
            assertThat(String.join("\n", member.leaderChanges) + "\n")
                    .matches("(.* is led by this server in term (\\d+):.*\n.* after term \\2:.*\n)*|\n");
        }
    }
}
