package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which limit counts which consumers, as clients of a lone nats-server 2.15.1 see it. */
class ConsumerLimitsTest {

    private static final int LIMIT_REACHED = 10026;
    private static final String OF_A_MIRROR =
            "'direct':true,'sourcing':true,'deliver_subject':'mirror','ack_policy':'none',"
                    + "'flow_control':true,'idle_heartbeat':1000000000,'inactive_threshold':3600000000000";

    @TempDir
    private Path folder;

    private TestServer server;
    private JetStreamWire js;

    private void start(String accountLimits) {
        server = TestServer.start(
                "jetstream { store_dir: '" + folder + "', limits { default_max_consumers: 2 } }",
                "accounts { A { jetstream { " + accountLimits + " }, users: [{user: a, password: a}] } }",
                "no_auth_user: a");
        js = new JetStreamWire(server);
    }

    @AfterEach
    void stop() {
        js.close();
        server.close();
    }

    private int errorOf(String api, String body) {
        return js.apiJson(api, body).at("/error/err_code").asInt(0);
    }

    /** How many consumers a stream takes. */
    private int fill(String stream) {
        for (int made = 0; made < 10; made++) {
            String request = "{'stream_name':'" + stream + "','config':{'durable_name':'c" + made + "'}}";
            int error = errorOf("CONSUMER.CREATE." + stream + ".c" + made, request);
            if (error != 0) {
                assertThat(error).isEqualTo(LIMIT_REACHED);
                return made;
            }
        }
        return Integer.MAX_VALUE;
    }

    @ParameterizedTest
    @CsvSource({"3, -1, 3", "1, -1, 1", "3, 1, 1", "-1, 4, 4", "-1, -1, 2", "0, -1, 2"})
    void shouldLimitEachStreamByItselfAndItsAccountOrElseByTheDefault(int ofAccount, int ofStream, int taken) {
        start("max_consumers: " + ofAccount);

        for (String stream : List.of("A", "B")) {
            js.stream(stream, "'max_consumers':" + ofStream);
            assertThat(fill(stream)).isEqualTo(taken);
        }
    }

    @Test
    void shouldRejectAStreamThatAllowsMoreThanItsAccount() {
        start("max_consumers: 3");
        js.stream("A", "'max_consumers':3");

        assertThat(errorOf("STREAM.CREATE.B", "{'name':'B','max_consumers':4}")).isEqualTo(LIMIT_REACHED);
        assertThat(errorOf("STREAM.UPDATE.A", "{'name':'A','storage':'memory','max_consumers':4}"))
                .isEqualTo(LIMIT_REACHED);
    }

    private int errorOfConsumer(String name, String fields) {
        return errorOf(
                "CONSUMER.CREATE.A." + name, "{'stream_name':'A','config':{'name':'" + name + "'," + fields + "}}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits", "interest"})
    void shouldNotCountTheConsumersOfMirrorsAndSources(String retention) {
        start("max_consumers: 1");
        js.stream("A", "'retention':'" + retention + "'");
        assertThat(errorOfConsumer("before", OF_A_MIRROR)).isZero();

        assertThat(fill("A")).isOne();
        assertThat(errorOfConsumer("after", OF_A_MIRROR)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"limits, 1, 10026", "interest, 1, 10026", "limits, 3, 0", "limits, -1, 0"})
    void shouldGiveThoseALimitOfTheirOwn(String retention, int ofAccount, int errorOfThird) {
        start("max_consumers: " + ofAccount);
        assumeFalse(TestServer.isReference(), "nats-server takes any number");
        js.stream("A", "'retention':'" + retention + "'");

        assertThat(List.of("first", "second", "third"))
                .map(name -> errorOfConsumer(name, OF_A_MIRROR))
                .containsExactly(0, 0, errorOfThird);
    }

    @Test
    void shouldCountAnOrdinaryConsumerThatClaimsToBeSourcing() {
        start("max_consumers: 1");
        assumeFalse(TestServer.isReference(), "nats-server takes any number");
        js.stream("A", "");
        js.consumer("A", "first", "'sourcing':true");

        assertThat(errorOfConsumer("second", "'sourcing':true")).isEqualTo(LIMIT_REACHED);
        assertThat(fill("A")).isZero();
    }
}
