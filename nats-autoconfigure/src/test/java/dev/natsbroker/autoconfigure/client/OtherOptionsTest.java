package dev.natsbroker.autoconfigure.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Options;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class OtherOptionsTest {
    @Test
    void shouldFindNamesThatTheLibraryDoesNotKnow() {
        OtherOptions options = new OtherOptions(
                Map.of("socket.so.linger", "5", "socket.solinger", "5", "io.nats.client.noecho", "true"));

        Options made = new Options.Builder().properties(options).build();

        assertThat(made.getSocketSoLinger()).isEqualTo(5);
        assertThat(made.isNoEcho()).isTrue();
        assertThat(options.unknown()).containsExactly("socket.solinger");
    }

    @Test
    void shouldWarnOfWhatDoesNothing(CapturedOutput output) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, NatsAutoConfiguration.class))
                .withPropertyValues(
                        "nats.startup=on-demand",
                        "nats.username=alice",
                        "nats.options.socket.solinger=5",
                        "nats.options.noecho=true")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll())
                .contains("nats.options.socket.solinger has no effect")
                .contains("has a user without a password")
                .doesNotContain("nats.options.noecho");
    }
}
