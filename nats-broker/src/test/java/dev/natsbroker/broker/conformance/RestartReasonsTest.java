package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code --test_reload} says about the changes that a reload judges by more than the difference of two options. */
@Tag("full")
class RestartReasonsTest {

    private static List<String> reasons(String running, String wanted) {
        return NatsBroker.builder()
                .options(EmbeddedServer.options(running, 1))
                .restartReasons(EmbeddedServer.options(wanted, 1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http_port: %s                                           | 8222    | -1      | ''
            http_port: %s                                           | 8222    | 8223    | HTTPPort
            jetstream { store_dir: "%s" }                           | a       | b/../a  | ''
            jetstream { store_dir: "%s" }                           | a       | b       | storage directory
            cluster { port: -1, %s }                                | name: a | name: b | ''
            cluster { port: -1, %s }                                | name: a | ''      | cluster.name
            server_name: s, jetstream: on, cluster { port: -1, %s } | name: a | name: b | cluster.name
            """)
    void shouldJudgeAsAReloadDoes(String form, String before, String after, String reason) {
        List<String> reasons = reasons(form.formatted(before), form.formatted(after));

        assertThat(reasons).hasSize(reason.isEmpty() ? 0 : 1).allMatch(each -> each.contains(reason));
    }

    @Test
    void shouldAcceptOnlyTheRenewalOfAnOperator() {
        String running = OperatedServer.conf("");
        String operator = Tokens.operator(OPERATOR, "");
        String successor =
                Tokens.operator(Tokens.key(NKey.Type.OPERATOR), "'signing_keys':['" + OPERATOR.publicKey() + "']");

        assertThat(reasons(running, running.replace(operator, Tokens.operator(OPERATOR, "'tags':['renewed']"))))
                .isEmpty();
        assertThat(reasons(running, running.replace(operator, successor)))
                .singleElement()
                .asString()
                .contains("replacing operator");
    }
}
