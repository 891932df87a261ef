package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.conf.ConfigException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The texts are those of nats-server 2.15.1, but for the token position, where it says "sublist: invalid subject". */
class SharingCheckTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "  | {stream:{account:A,subject:x}} | Error adding stream import \"x\": stream import not authorized",
                "  | {service:{account:A,subject:x}} | Error adding service import \"x\": service import not authorized",
                "{stream:x,accounts:[C]} | {stream:{account:A,subject:x}} | Error adding stream import \"x\": stream import not authorized",
                "{stream:x,accounts:[NOPE]} |  | \"NOPE\" account not defined for stream export",
                "{stream:x} | {stream:{account:A,subject:x}},{stream:{account:A,subject:x},prefix:p} | Error adding stream import \"x\": stream import already exists",
                "{service:x} | {service:{account:NOPE,subject:x}} | \"NOPE\" account not defined for service import",
                "{stream:x} | {stream:{account:A,subject:x},prefix:\"p.*\"} | Error adding stream import \"x\": stream import prefix can not contain wildcard tokens",
                "{service:\"x.*\"} | {service:{account:A,subject:\"x.*\"},to:l} | Error adding service import \"x.*\": failed to create mapping transform for service import subject from \"l\" to \"x.*\": invalid mapping destination: not using all of the token wildcard(s) in l",
                "{service:\"x.*\",account_token_position:2} | {service:{account:A,subject:x.C}} | Error adding service import \"x.C\": service import not authorized",
                "{service:x.y,account_token_position:2} |  | Error adding service export \"x.y\": account_token_position 2 is not the position of a * in the subject",
                "{service:x.y} | {service:{account:A,subject:\"x.*\"}} | Error adding service import \"x.*\": service import not authorized",
                "{service:\"x.>\"},{service:x.y,accounts:[C]} | {service:{account:A,subject:x.y}} | Error adding service import \"x.y\": service import not authorized",
                "{stream:x.y,accounts:[C]},{stream:\"x.>\"} | {stream:{account:A,subject:x.y}} | Error adding stream import \"x.y\": stream import not authorized",
                "{service:\">\"},{service:\"x.*\",accounts:[C]} | {service:{account:A,subject:\"x.$1\"},to:\"l.*\"} | Error adding service import \"x.$1\": service import not authorized",
                "{service:x.y},{service:x.y,accounts:[C]} | {service:{account:A,subject:x.y}} | Error adding service import \"x.y\": service import not authorized",
                "{service:x} | {service:{account:C,subject:z},to:x} | Error adding service import \"z\": import forms a cycle",
            })
    void shouldReject(String exports, String imports, String problem) {
        BrokerOptions options = options(exports, imports);

        assertThatThrownBy(options::validate)
                .isInstanceOf(ConfigException.class)
                .hasMessage(problem);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{stream:x,accounts:[B]} | {stream:{account:A,subject:x}}",
                "{service:\"x.*.*\"} | {service:{account:A,subject:\"x.*.*\"},to:\"l.$2.$1\"}",
                "{service:\"x.*.*\"} | {service:{account:A,subject:\"x.$2.$1\"},to:\"l.*.*\"}",
                "{service:\"x.*\"} | {service:{account:A,subject:x.y},to:z}",
                "{service:\"x.*\",account_token_position:2} | {service:{account:A,subject:x.B}}",
                "{service:x},{service:x} | ",
                "{service:\"x.>\",accounts:[C]},{service:x.y} | {service:{account:A,subject:x.y}}",
                "{service:\"x.>\"},{stream:x.y,accounts:[C]} | {service:{account:A,subject:x.y}}",
                "{service:x,accounts:[C]},{service:x,accounts:[B]} | {service:{account:A,subject:x}}",
                "{service:x,accounts:[B]},{service:x,accounts:[C]} | {service:{account:A,subject:x}}",
            })
    void shouldAccept(String exports, String imports) {
        BrokerOptions options = options(exports, imports);

        options.validate();

        assertThat(options.accounts()).containsKeys("A", "B", "C");
    }

    /** C offers z, which it has from B where B offers x. */
    private static BrokerOptions options(String exports, String imports) {
        String text = "accounts {\nA { exports [" + (exports == null ? "" : exports)
                + "]\n }\nB { exports [{service:x}]\nimports ["
                + (imports == null ? "" : imports) + "]\n }\nC { exports [{service:z}]\n"
                + "imports [{service:{account:B,subject:x},to:z}]\n }\n}";
        return new ConfigLoader(path -> new byte[0], name -> null, MappingCheck.NONE)
                .loadText(text, BrokerOptions.defaults())
                .options();
    }
}
