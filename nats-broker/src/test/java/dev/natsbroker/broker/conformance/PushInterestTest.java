package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which subscribers a push consumer of nats-server 2.15.1 delivers for. */
class PushInterestTest extends JetStreamConformance {

    @ParameterizedTest
    @CsvSource({
        "A, toA.x workers, '', toA.x",
        "B, toB.*, '', toB.x",
        "C, toC.* workers, workers, toC.x workers",
        "D, toD.x, workers, toD.x workers",
        "E, toE.x others, workers, toE.x workers"
    })
    void shouldWaitForASubscriberOfItsOwnSubjectAndGroup(
            String stream, String bystander, String group, String receiver) {
        js.stream(stream, "");
        js.publish(stream + ".a", "1");
        int other = js.listen(bystander);
        js.consumer(stream, "c", "'deliver_subject':'to" + stream + ".x','deliver_group':'" + group + "'");

        assertThat(js.info(stream, "c").has("push_bound")).isFalse();
        js.expectNothing(other, stream);
        js.unlisten(other);

        assertThat(js.next(js.listen(receiver)).payload()).isEqualTo("1");
    }
}
