package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.LogPosition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicaRankTest {

    private static ReplicaRank standing(
            String server, Set<String> voters, boolean isComplete, LogPosition last, long committed) {
        return new ReplicaRank(
                server, "store", "group", voters, false, false, true, isComplete, last, committed, committed);
    }

    private static boolean hasLostLog(Set<String> voters, LogPosition last, long committed) {
        return standing("B", voters, true, last, committed).hasLostLog();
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
        ReplicaRank voter = standing("A", Set.of("A", "B"), true, new LogPosition(1, 8), 7);
        ReplicaRank level = standing("B", Set.of("A"), true, LogPosition.START, 8);
        ReplicaRank ahead = standing("B", Set.of("A"), true, LogPosition.START, 9);

        assertThat(voter.covers(List.of(voter, level))).isTrue();
        assertThat(voter.isRivalledBy(level)).isFalse();
        assertThat(voter.covers(List.of(voter, ahead))).isFalse();
        assertThat(voter.isRivalledBy(ahead)).isTrue();
    }

    @Test
    void shouldPreferAVoterThenTheLaterLogThenCompleteStreams() {
        Set<String> voters = Set.of("A", "B", "C", "D");
        List<ReplicaRank> worstFirst = List.of(
                standing("E", voters, true, new LogPosition(3, 90), 5),
                standing("A", voters, true, new LogPosition(1, 20), 5),
                standing("B", voters, true, new LogPosition(2, 10), 5),
                standing("C", voters, false, new LogPosition(2, 11), 5),
                standing("D", voters, true, new LogPosition(2, 11), 5));

        assertThat(worstFirst).isSortedAccordingTo(ReplicaRank.BY_WORTH);
    }
}
