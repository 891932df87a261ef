package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.LogMark;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicaStandingTest {

    private static ReplicaStanding standing(
            String server, Set<String> voters, boolean isComplete, LogMark last, long committed) {
        return new ReplicaStanding(
                server, "store", "group", voters, false, false, true, isComplete, last, committed, committed);
    }

    private static boolean hasLostLog(Set<String> voters, LogMark last, long committed) {
        return standing("B", voters, true, last, committed).hasLostLog();
    }

    @Test
    void shouldHaveLostItsLogAtAnyStageOfAnAdmissionThatCannotEnd() {
        assertThat(hasLostLog(Set.of(), LogMark.START, -1)).isTrue();
        assertThat(hasLostLog(Set.of("A"), LogMark.START, 7))
                .as("it has heard a leader")
                .isTrue();
        assertThat(hasLostLog(Set.of("A"), new LogMark(1, 8), 7))
                .as("it has got entries")
                .isTrue();
    }

    @Test
    void shouldNotHaveLostALogThatVotesOrOnlyFails() {
        assertThat(hasLostLog(Set.of("A", "B"), LogMark.START, -1)).isFalse();
        assertThat(hasLostLog(Set.of(), LogMark.START, 7)).isFalse();
    }

    @Test
    void shouldNotCoverAReplicaThatHasAppliedMoreThanItsLogHolds() {
        ReplicaStanding voter = standing("A", Set.of("A", "B"), true, new LogMark(1, 8), 7);
        ReplicaStanding level = standing("B", Set.of("A"), true, LogMark.START, 8);
        ReplicaStanding ahead = standing("B", Set.of("A"), true, LogMark.START, 9);

        assertThat(voter.covers(List.of(voter, level))).isTrue();
        assertThat(voter.isRivalledBy(level)).isFalse();
        assertThat(voter.covers(List.of(voter, ahead))).isFalse();
        assertThat(voter.isRivalledBy(ahead)).isTrue();
    }

    @Test
    void shouldPreferAVoterThenTheLaterLogThenCompleteStreams() {
        Set<String> voters = Set.of("A", "B", "C", "D");
        List<ReplicaStanding> worstFirst = List.of(
                standing("E", voters, true, new LogMark(3, 90), 5),
                standing("A", voters, true, new LogMark(1, 20), 5),
                standing("B", voters, true, new LogMark(2, 10), 5),
                standing("C", voters, false, new LogMark(2, 11), 5),
                standing("D", voters, true, new LogMark(2, 11), 5));

        assertThat(worstFirst).isSortedAccordingTo(ReplicaStanding.BY_WORTH);
    }
}
