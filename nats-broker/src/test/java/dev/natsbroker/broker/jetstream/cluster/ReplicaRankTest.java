package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.LogPosition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicaRankTest {

    private static ReplicaRank rank(
            String server, Set<String> voters, boolean isComplete, LogPosition last, long committed) {
        return new ReplicaRank(
                server, "store", "group", voters, false, false, true, isComplete, last, committed, committed);
    }

    private static boolean hasLostLog(Set<String> voters, LogPosition last, long committed) {
        return rank("B", voters, true, last, committed).hasLostLog();
    }

    @Test
    void shouldHaveLostItsLogAtAnyStageOfAnAdmissionThatCannotEnd() {
        assertThat(hasLostLog(Set.of(), LogPosition.START, -1)).isTrue();
        assertThat(hasLostLog(Set.of("A"), LogPosition.START, 7))
                .as("it has heard a leader")
                .isTrue();
        assertThat(hasLostLog(Set.of("A"), new LogPosition(1, 8), 7))
                .as("it has got entries")
                .isTrue();
    }

    @Test
    void shouldNotHaveLostALogThatVotesOrOnlyFails() {
        assertThat(hasLostLog(Set.of("A", "B"), LogPosition.START, -1)).isFalse();
        assertThat(hasLostLog(Set.of(), LogPosition.START, 7)).isFalse();
    }

    @Test
    void shouldNotCoverAReplicaThatHasAppliedMoreThanItsLogHolds() {
        ReplicaRank voter = rank("A", Set.of("A", "B"), true, new LogPosition(1, 8), 7);
        ReplicaRank level = rank("B", Set.of("A"), true, LogPosition.START, 8);
        ReplicaRank ahead = rank("B", Set.of("A"), true, LogPosition.START, 9);

        assertThat(voter.covers(List.of(voter, level))).isTrue();
        assertThat(voter.isRivalledBy(level)).isFalse();
        assertThat(voter.covers(List.of(voter, ahead))).isFalse();
        assertThat(voter.isRivalledBy(ahead)).isTrue();
    }

    @Test
    void shouldPreferAVoterThenTheLaterLogThenCompleteStreams() {
        Set<String> voters = Set.of("A", "B", "C", "D");
        List<ReplicaRank> worstFirst = List.of(
                rank("E", voters, true, new LogPosition(3, 90), 5),
                rank("A", voters, true, new LogPosition(1, 20), 5),
                rank("B", voters, true, new LogPosition(2, 10), 5),
                rank("C", voters, false, new LogPosition(2, 11), 5),
                rank("D", voters, true, new LogPosition(2, 11), 5));

        assertThat(worstFirst).isSortedAccordingTo(ReplicaRank.BY_WORTH);
    }
}
