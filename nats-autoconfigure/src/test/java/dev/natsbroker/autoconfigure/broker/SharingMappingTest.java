package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.LatencyOptions;
import dev.natsbroker.broker.config.ServiceResponse;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.config.TraceOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

@Tag("full")
class SharingMappingTest {
    private static BrokerOptions bind(String... properties) {
        Map<String, Object> source = Stream.of(properties)
                .map(property -> property.split("=", 2))
                .collect(Collectors.toMap(parts -> "nats.broker.accounts." + parts[0], parts -> parts[1]));
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", source));
        return NatsBrokerOptionsMapper.bind(environment);
    }

    @Test
    void shouldMapWhatAccountsShare() {
        // when
        BrokerOptions options = bind(
                "A.exports[0].stream=orders.>",
                "A.exports[0].accounts=B",
                "A.exports[1].service=price.*",
                "A.exports[1].response-type=stream",
                "A.exports[1].response-threshold=5s",
                "A.exports[1].latency.subject=slow",
                "A.exports[1].latency.sampling=10",
                "B.imports[0].account=A",
                "B.imports[0].stream=orders.>",
                "B.imports[0].prefix=a",
                "B.imports[1].account=A",
                "B.imports[1].service=price.*",
                "B.imports[1].to=ask.*",
                "B.imports[1].share=true");

        // then
        assertThat(options.accounts().get("A").exports())
                .containsExactly(
                        ExportOptions.stream("orders.>", "B"),
                        new ExportOptions(
                                SharedKind.SERVICE,
                                "price.*",
                                List.of(),
                                0,
                                ServiceResponse.STREAM,
                                Duration.ofSeconds(5),
                                new LatencyOptions(10, "slow"),
                                false));
        assertThat(options.accounts().get("B").imports())
                .containsExactly(
                        new ImportOptions(SharedKind.STREAM, "A", "orders.>", null, "a", false, false),
                        new ImportOptions(SharedKind.SERVICE, "A", "price.*", "ask.*", null, true, false));
    }

    @Test
    void shouldRefuseWhatIsNeitherStreamNorService() {
        assertThatThrownBy(() -> bind("A.exports[0].accounts=B"))
                .hasMessageContaining("nats.broker.accounts.A.exports: each entry needs either a stream or a service");
        assertThatThrownBy(() -> bind("A.imports[0].account=B", "A.imports[0].stream=x", "A.imports[0].service=x"))
                .hasMessageContaining("nats.broker.accounts.A.imports: each entry needs either a stream or a service");
    }

    @Test
    void shouldMapTracing() {
        AccountOptions account = bind(
                        "A.msg-trace.dest=reports",
                        "A.msg-trace.sampling=5",
                        "A.exports[0].service=x",
                        "A.exports[0].allow-trace=true",
                        "A.imports[0].account=B",
                        "A.imports[0].stream=y",
                        "A.imports[0].allow-trace=true")
                .accounts()
                .get("A");

        assertThat(account.tracing()).isEqualTo(new TraceOptions("reports", 5));
        assertThat(account.exports().get(0).allowTrace()).isTrue();
        assertThat(account.imports().get(0).allowTrace()).isTrue();
        assertThatThrownBy(() -> bind("A.msg-trace.sampling=5"))
                .hasMessageContaining("nats.broker.accounts.A.msg-trace: trace destination");
    }
}
