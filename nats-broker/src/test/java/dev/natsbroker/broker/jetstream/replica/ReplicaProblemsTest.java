package dev.natsbroker.broker.jetstream.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.ServerLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaProblemsTest implements ServerLog {
    private static final String REPLICA = " JetStream: this server's replica of group 7 ";

    private final List<String> lines = new ArrayList<>();
    private final ReplicaProblems problem = new ReplicaProblems(this, "7");

    @Test
    void shouldWarnOnceOfAProblemThatRepeats() {
        problem.report("has failed", 10);
        problem.report("has failed", 11);
        problem.report("is damaged", 11);

        assertThat(lines).containsExactly("WARN" + REPLICA + "has failed", "WARN" + REPLICA + "is damaged");
    }

    @Test
    void shouldLastUntilTheStateHasCaughtUp() {
        problem.report("has failed", 10);

        problem.reached(9);

        assertThat(problem.problem()).isEqualTo("has failed");
    }

    @Test
    void shouldSayOnceThatItIsOver() {
        problem.report("has failed", 10);

        problem.reached(10);
        problem.reached(11);

        assertThat(problem.problem()).isNull();
        assertThat(lines).containsExactly("WARN" + REPLICA + "has failed", "INFO" + REPLICA + "works again");
    }

    @Test
    void shouldNotWarnWhileTheReplicaCloses() {
        problem.silence();

        problem.report("has failed", 10);

        assertThat(lines).isEmpty();
    }

    @Override
    public void write(Level level, String text) {
        lines.add(level + " " + text);
    }

    @Override
    public boolean isEnabled(Level level) {
        return true;
    }
}
