package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cycle of imports is found whatever else its accounts import. */
class ImportCyclesTest {
    @ParameterizedTest
    @ValueSource(strings = {"stream", "service"})
    void shouldFindACycleBehindANarrowerImport(String kind) {
        String conf = """
                accounts {
                  HUB {
                    exports: [{KIND: "*"}]
                    imports: [{KIND: {account: END, subject: tea}, to: tea}, {KIND: {account: RELAY, subject: rum}, to: rum}]
                  }
                  END { exports: [{KIND: tea}] }
                  RELAY { exports: [{KIND: rum}], imports: [{KIND: {account: ALL, subject: rum}, to: rum}] }
                  ALL { exports: [{KIND: "*"}], imports: [{KIND: {account: HUB, subject: "*"}}] }
                }
                """.replace("KIND", kind);

        assertThatThrownBy(() -> TestServer.start(conf).close()).hasMessageContaining("import forms a cycle");
    }
}
