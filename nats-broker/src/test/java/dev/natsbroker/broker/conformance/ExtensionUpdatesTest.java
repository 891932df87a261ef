package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Updates as the {@code nats} tool sends them, and the request that silences a finding. */
class ExtensionUpdatesTest extends JetStreamConformance {
    private static final String ORDER = "'max_ack_pending_per_subject':[{'max_ack_pending':1}]";
    private static final String MARK = "'metadata':{'broker.in_force.max_ack_pending_per_subject':'[]'}";
    private static final String SILENCE = "'metadata':{'broker.silence.consumer_no_client':'at night'}";

    private final WarningLog log = new WarningLog();

    @Override
    TestServer start(String conf) {
        return EmbeddedServer.start(conf, log);
    }

    @BeforeEach
    void create() {
        log.lines.clear();
        js.stream("S", "'metadata':{'broker.dead_letter':'dead','partition.of':'P','team':'a'}");
        js.consumer("S", "C", ORDER);
    }

    @AfterEach
    void delete() {
        js.api("STREAM.DELETE.S", "");
    }

    private JsonNode update(String fields) {
        return js.apiJson("STREAM.UPDATE.S", "{'name':'S','subjects':['S.>'],'storage':'memory'," + fields + "}")
                .at("/config/metadata");
    }

    @ParameterizedTest
    @ValueSource(strings = {MARK, SILENCE})
    void shouldKeepTheOrderForAToolThatDropsItsField(String fields) {
        assertThat(js.consumer("S", "C", fields).at("/config/max_ack_pending_per_subject"))
                .hasSize(1);
        assertThat(log.lines).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", MARK + ",'max_ack_pending_per_subject':[]"})
    void shouldEndTheOrderWithAWarning(String fields) {
        assertThat(js.consumer("S", "C", fields).at("/config/max_ack_pending_per_subject"))
                .isEmpty();
        assertThat(log.lines).singleElement().asString().contains("S > C' ends its order by key");
    }

    @Test
    void shouldKeepTheExtensionsOfAStreamWhoseUpdateOnlySilences() {
        assertThat(update(SILENCE).propertyNames())
                .contains("broker.in_force.dead_letter", "partition.of")
                .doesNotContain("team");
        assertThat(log.lines).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'metadata':{'team':'b'}", "'metadata':{'broker.in_force.dead_letter':'dead'}", SILENCE})
    void shouldEndThemWithWarningsOtherwise(String fields) {
        update(SILENCE);

        assertThat(update(fields).propertyNames()).doesNotContain("broker.dead_letter", "partition.of");
        assertThat(log.lines)
                .anyMatch(line -> line.contains("ends its dead letters"))
                .anyMatch(line -> line.contains("ends its partitioning"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"STREAM.%s.S", "CONSUMER.%s.S.C"})
    void shouldSilenceAndChangeNothingElse(String request) {
        String info = request.formatted("INFO");
        JsonNode before = js.apiJson(info, "").path("config");

        assertThat(silence(request, "{'kind':'consumer_behind','reason':'slow'}"))
                .contains("\"success\":true");
        assertThat(js.apiJson(info, "")
                        .at("/config/metadata/broker.silence.consumer_behind")
                        .asString())
                .isEqualTo("slow");
        assertThat(silence(request, "{'kind':'consumer_behind'}")).contains("reason must say why");
        assertThat(silence(request + "2", "{'kind':'consumer_behind','reason':'slow'}"))
                .contains("not found");

        silence(request, "{'kind':'consumer_behind','remove':true}");
        assertThat(js.apiJson(info, "").path("config")).isEqualTo(before);
    }

    private String silence(String request, String body) {
        return js.ask("$BROKER.API." + request.formatted("SILENCE"), body.replace('\'', '"'))
                .payload();
    }
}
