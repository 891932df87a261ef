package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.LogCapture;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.util.TestPropertyValues;

/** A stream gets partitions while programs read it that may not have the starter. */
@Tag("full")
class OtherReadersTest extends PartitionChangeFixture {
    private static final String IDLE = "listens=false";
    private static final String WARNING = "will not get the messages of the new partitions";

    @RegisterExtension
    final LogCapture log = new LogCapture();

    @Override
    TestPropertyValues server() {
        return Applications.properties(TestServer.shared());
    }

    @ParameterizedTest
    @CsvSource({"0, '', false", "2, -1, false", "0, '', true"})
    void shouldLeaveAReaderBehindOnlyByAnOverwrite(int count, String suffix, boolean isPush) throws Exception {
        Connection other = connectionOf(start(count, IDLE));
        JetStreamManagement api = other.jetStreamManagement();
        String parent = name + suffix;
        other.subscribe("to." + root);
        api.createConsumer(
                parent, ephemeral().deliverSubject(isPush ? "to." + root : null).build());
        if (!isPush) {
            other.getConsumerContext(parent, "warehouse").consume(message -> {});
        }
        await().until(
                        () -> api.getConsumerInfo(parent, "warehouse"),
                        info -> info.isPushBound() || info.getNumWaiting() > 0);

        assertThatThrownBy(() -> start(4, IDLE))
                .hasStackTraceContaining("'warehouse' of '" + parent + "'")
                .hasStackTraceContaining("provision=overwrite");
        assertThat(api.getStreamNames()).doesNotContain(name + "-" + count);

        start(4, IDLE, "nats.jetstream.provision=overwrite");
        assertThat(api.getStreamNames()).contains(name + "-3");
        assertThat(warnings()).singleElement().asString().contains("warehouse");
    }

    @Test
    void shouldOnlyWarnOfAnUnknownDurableAndOfAConsumerWithoutClient() throws Exception {
        JetStreamManagement api = connectionOf(start(0)).jetStreamManagement();
        api.createConsumer(name, ephemeral().build());
        api.createConsumer(
                name, ConsumerConfiguration.builder().durable("audit").build());

        start(2);

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("warehouse", "audit")
                .doesNotContain("billing");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listener.mode=pull",
                "listener.mode=push order= listener.max-ack-pending=1",
                "listener.mode=ordered order= consumer="
            })
    void shouldNotMentionTheListenersOfOtherApplications(String listener) {
        publish(start(0, listener.split(" "))).join();
        assertHandledOnceAndInOrder();

        List.of(2, 4).forEach(count -> start(count, IDLE));

        assertThat(warnings()).isEmpty();
    }

    @Test
    void shouldNotMentionADeclaredConsumer() {
        List.of(0, 2, 4).forEach(count -> start(count, IDLE, "stream.consumers.audit.max-ack-pending=10"));

        assertThat(warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream.retention=limits", "stream.retention=interest"})
    void shouldNotMentionASourceThatNamesThePartitions(String retention) throws Exception {
        var old = start(0, retention);
        JetStreamManagement api = connectionOf(old).jetStreamManagement();
        String copy = "COPY_OF_" + name;
        api.addStream(StreamConfiguration.builder()
                .name(copy)
                .sources(
                        Source.builder().name(name).build(),
                        Source.builder().name(name + "-0").build())
                .build());
        await().until(() -> {
            publish(old).join();
            return api.getStreamInfo(copy).getStreamState().getMsgCount() > 0;
        });

        start(1, IDLE, retention);

        assertThat(warnings()).isEmpty();
    }

    private static ConsumerConfiguration.Builder ephemeral() {
        return ConsumerConfiguration.builder().name("warehouse").inactiveThreshold(Duration.ofHours(1));
    }

    private List<String> warnings() {
        return log.lines().stream().filter(line -> line.contains(WARNING)).toList();
    }
}
