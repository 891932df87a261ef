package dev.natsbroker.broker.jetstream.redrive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.redrive.Redrive.State;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedriveStateTest {

    /** The note has the state as a string, and an unknown one is read as cancelled. */
    @Test
    void shouldKeepTheNamesThatReleasesHaveStored() {
        assertThat(List.of("running", "done", "cancelled"))
                .as("if you renamed a state, let shown() return its old name")
                .allSatisfy(stored -> assertThat(State.ofShown(stored).shown()).isEqualTo(stored));
    }
}
