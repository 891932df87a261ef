package dev.natsbroker.spring.cloud.stream.binding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.api.Test;

class OutputFailuresTest {
    private final RuntimeException inner = new IllegalStateException("inner");
    private final RuntimeException outer = new IllegalStateException("outer");

    @Test
    void shouldGiveEachOfTwoNestedInputsItsOwnFailure() {
        Runnable sending = () -> {
            assertThat(catchThrowable(() -> OutputFailures.rethrowFrom(() -> OutputFailures.note(inner))))
                    .isSameAs(inner);
            OutputFailures.note(outer);
        };

        assertThatThrownBy(() -> OutputFailures.rethrowFrom(sending)).isSameAs(outer);
        assertThat(OutputFailures.note(outer)).isFalse();
    }
}
