package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A removal that takes many turns of a lane is complete when a client can rely on it. */
@Tag("full")
class LongRemovalsTest {
    private static final int MANY = 20_000;
    private static final String ONE_MINUTE = "'max_age':60000000000";

    private final ManualClock clock = new ManualClock(EmbeddedServer.START);

    @TempDir
    private Path store;

    @AutoClose("stop")
    private NatsBroker broker;

    @AutoClose
    private JetStreamWire js;

    @BeforeEach
    void start() {
        BrokerOptions options = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                .build();
        broker = NatsBroker.builder().options(options).clock(clock).start();
        js = new JetStreamWire(broker.port());
    }

    private void fill() {
        for (int i = 1; i < MANY; i++) {
            js.post("S.a", "");
        }
        js.publish("S.a", "");
        assertThat(messages()).isEqualTo(MANY);
    }

    private int messages() {
        return js.state("S").path("messages").asInt();
    }

    @Test
    void shouldServeNothingThatExpiredDuringAStop() {
        js.stream("S", "'storage':'file'," + ONE_MINUTE);
        js.consumer("S", "C", "");
        fill();
        js.close();
        broker.stop();

        clock.advance(Duration.ofHours(1));
        start();

        assertThat(js.stored("S", MANY).status()).startsWith("404");
        assertThat(js.next(js.pull("S", "C", "{'no_wait':true}")).status()).startsWith("404");
        assertThat(messages()).isZero();
    }

    @Test
    void shouldRespondToALowerMaxAgeWhenTheOldMessagesAreGone() {
        js.stream("S", "");
        fill();
        clock.advance(Duration.ofHours(1));

        js.api("STREAM.UPDATE.S", "{'name':'S','subjects':['S.>'],'storage':'memory'," + ONE_MINUTE + '}');

        assertThat(messages()).isZero();
    }

    @Test
    void shouldRespondToTheDeletionOfAConsumerWhenItsMessagesAreGone() {
        js.stream("S", "'retention':'interest'");
        js.consumer("S", "A", "'filter_subject':'S.a'");
        js.consumer("S", "B", "'filter_subject':'S.b'");
        fill();

        js.api("CONSUMER.DELETE.S.A", "");

        assertThat(messages()).isZero();
    }

    @Test
    void shouldRespondToAnotherFilterWhenTheMessagesOfTheOldOneAreGone() {
        js.stream("S", "'retention':'interest'");
        js.consumer("S", "A", "'filter_subject':'S.a'");
        fill();

        js.consumer("S", "A", "'filter_subject':'S.b'");

        assertThat(messages()).isZero();
    }
}
