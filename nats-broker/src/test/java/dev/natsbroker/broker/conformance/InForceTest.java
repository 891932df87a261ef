package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What infos say of the extensions, and what that adds to the configuration that a client has written. */
class InForceTest extends JetStreamConformance {
    private static final String MARK = "/config/metadata/broker.in_force.dead_letter";

    @Override
    TestServer start(String conf) {
        return EmbeddedServer.start(conf, new WarningLog());
    }

    @BeforeEach
    void create() {
        js.stream("S", "'metadata':{'broker.dead_letter':'dead.{stream}.{consumer}'}");
    }

    @AfterEach
    void delete() {
        js.api("STREAM.DELETE.S", "");
    }

    private JsonNode consumer(String metadata) {
        return js.consumer("S", "C", "'max_ack_pending':1,'metadata':{" + metadata + "}");
    }

    private JsonNode info() {
        return js.apiJson("CONSUMER.INFO.S.C", "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'owner':'finance'",
                "'broker.dead_letter':'none'",
                "'broker.dead_letter':'d.{consumer}','broker.in_force.dead_letter':'d.C'",
                "'broker.in_force.parallel_keys':'5','broker.parallel_keys':'5'"
            })
    void shouldReadBackAsWritten(String metadata) {
        consumer(metadata);

        assertThat(info().at("/config/metadata").properties())
                .filteredOn(entry -> !entry.getKey().startsWith("_nats."))
                .map(entry -> "'" + entry.getKey() + "':'" + entry.getValue().asString() + "'")
                .containsExactly(metadata.split(","));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "'owner':'finance','spring.result_ids':'position'",
                "'broker.silence.consumer_behind':'slow'",
                "'owner':'finance','broker.dead_letter':'dead.S.C'"
            })
    void shouldMarkTheDeadLetterSubject(String metadata) {
        consumer(metadata);

        assertThat(info().at(MARK).asString()).isEqualTo("dead.S.C");
    }

    @Test
    void shouldTellTheInheritedSubjectOfAnotherClientsConsumerOnlyBesideTheConfiguration() {
        assertThat(List.of(consumer("'owner':'finance'"), info())).allSatisfy(info -> {
            assertThat(info.at(MARK).isMissingNode()).isTrue();
            assertThat(info.at("/in_force/dead_letter").asString()).isEqualTo("dead.S.C");
        });
    }

    @Test
    void shouldSayWhatIsInForceBesideTheConfiguration() {
        assertThat(List.of(
                        consumer("'broker.parallel_keys':'5'"),
                        info(),
                        js.apiJson("CONSUMER.LIST.S", "").at("/consumers/0")))
                .map(info -> info.path("in_force").toString())
                .containsOnly("{\"dead_letter\":\"dead.S.C\",\"parallel_keys\":\"5\"}");
        assertThat(List.of(
                        js.apiJson("STREAM.INFO.S", ""),
                        js.apiJson("STREAM.LIST", "").at("/streams/0")))
                .map(info -> info.path("in_force").toString())
                .containsOnly("{\"dead_letter\":\"dead.S.{consumer}\"}");
    }
}
