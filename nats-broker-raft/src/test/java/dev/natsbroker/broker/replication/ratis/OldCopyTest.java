package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.replication.log.Generations;
import dev.natsbroker.broker.replication.log.LogDirectory;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server returns on an old copy of its disk, and no leader is left that has seen it acknowledge more. */
@Tag("full")
class OldCopyTest {
    private static final String FINDING = "old copy of the disk";

    @TempDir
    Path directory;

    private TestGroup group;
    private TestMember restored;
    private TestMember witness;
    private SimulatedDisk copy;

    @AfterEach
    void close() {
        group.close();
    }

    private void found(int size) {
        group = new TestGroup(directory, size);
        witness = group.member(size - 1);
        restored = group.member(size - 2);
        group.commit("first");
        group.awaitEverywhere("first");
    }

    private void foundAndCopy(int size) {
        found(size);
        takeCopy();
    }

    private void takeCopy() {
        restored.log.close();
        copy = restored.disk.copy();
        restartUntilHeard();
    }

    /** Waits until the witness has heard of the generation that follows a start. */
    private void restartUntilHeard() {
        restored.log.close();
        long before = generationsOn(restored).own();
        group.reopen(restored);
        String id = Peers.idOf(restored.name, "store" + group.members.indexOf(restored))
                .toString();
        group.await("a later generation", () -> generationsOn(witness).of(id) > before);
    }

    private Generations generationsOn(TestMember member) {
        String owner = "server '" + member.name + "' in group 'group'";
        var files = new LogDirectory(member.disk.copy(), group.placeOf(member), owner, 1 << 20);
        try (LogStore store = files.open(Long.MAX_VALUE)) {
            return store.generations();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void stopAllAndRestore() {
        group.members.forEach(member -> member.log.close());
        restored.disk = copy;
    }

    @ParameterizedTest(name = "the copy may lead: {0}")
    @ValueSource(booleans = {true, false})
    void shouldElectNobodyWhoLacksWhatTheCopyHasForgotten(boolean mayLead) {
        foundAndCopy(3);
        witness.log.close();
        group.commit("acknowledged");
        stopAllAndRestore();

        group.reopen(restored);
        restored.log.eligible(mayLead);
        group.reopen(witness);

        group.await("the finding", () -> restored.hasLogged(FINDING) || restored.leads() || witness.leads());
        assertThat(restored.lines).singleElement().asString().contains(FINDING, "server 's2' has seen", "joins again");
        assertThat(restored.votes()).isFalse();
        group.reopen(group.member(0));
        group.await("the admission", restored::votes);
        group.commit("last");
        group.awaitEverywhere("first", "acknowledged", "last");
    }

    /** The one that lacks the block is the first leader, which stands at once. */
    @Test
    void shouldHearAllMembersBeforeTheCopyVotes() {
        found(3);
        group.member(0).log.close();
        takeCopy();
        group.commit("acknowledged");
        stopAllAndRestore();

        List.of(witness, restored, group.member(0)).forEach(group::reopen);

        group.await("the finding", () -> restored.hasLogged(FINDING));
        group.commit("last");
        group.awaitEverywhere("first", "acknowledged", "last");
    }

    @Test
    void shouldLetACopyCatchUpInAGroupOfTwo() {
        foundAndCopy(2);
        for (int i = 0; i < 5; i++) {
            restartUntilHeard();
        }
        group.commit("acknowledged");
        stopAllAndRestore();

        group.members.forEach(group::reopen);

        group.commit("last");
        group.awaitEverywhere("first", "acknowledged", "last");
        TestMember third = group.add("s2");
        group.members.forEach(member -> member.log.members(Set.of("s0", "s1", "s2"), Set.of()));
        group.await("a third member", third::votes);
        restartUntilHeard();
        assertThat(restored.hasLogged(FINDING)).isFalse();
    }

    @Test
    void shouldBelieveAllCopiesWhenTheOperatorHasDeletedTheirGenerations() throws IOException {
        foundAndCopy(3);
        stopAllAndRestore();
        for (TestMember member : group.members) {
            member.disk.delete(group.placeOf(member).resolve("generations"));
        }

        group.members.forEach(group::reopen);

        group.commit("last");
        group.awaitEverywhere("first", "last");
        assertThat(group.members).noneMatch(member -> member.hasLogged(FINDING));
    }
}
