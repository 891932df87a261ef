package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which limit counts which consumers, as clients of a lone nats-server 2.15.1 see it. */
class ConsumerLimitsTest {

    private static final int LIMIT_REACHED = 10026;

    @TempDir
    private Path folder;

    private TestServer server;
    private JetStreamWire js;

    private void start(String accountLimits) {
        server = TestServer.start(
                "jetstream { store_dir: \"" + folder + "\", limits { default_max_consumers: 2 } }",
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

    @Test
    void shouldNotCountTheConsumersOfMirrorsAndSources() {
        start("max_consumers: 1");
        js.stream("A", "");
        js.consumer("A", "before", "'sourcing':true");

        assertThat(fill("A")).isOne();
        js.consumer("A", "after", "'sourcing':true");
    }
}
