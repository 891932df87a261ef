package dev.natsbroker.spring.listener.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetter;
import dev.natsbroker.spring.listener.jetstream.deadletter.FailureCause;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadLetterSubjectTest {
    @ParameterizedTest
    @CsvSource({
        "orders.Köln%.🙂, orders.K%C3%B6ln%.%F0%9F%99%82, orders.K%C3%B6ln%25.%F0%9F%99%82",
        "orders.5%, orders.5%,"
    })
    void shouldEncodeOnlyWhatAHeaderCannotHold(String subject, String header, String reversible) {
        DeadLetter letter = new DeadLetter(
                "",
                "ORDERS",
                "billing",
                1,
                Instant.EPOCH.atZone(ZoneOffset.UTC),
                subject,
                null,
                new byte[0],
                1,
                FailureCause.of(new IllegalStateException()));

        assertThat(letter.headersWithin(10_000).getFirst("Nats-Dead-Letter-Subject"))
                .isEqualTo(header);
        assertThat(letter.headersWithin(10_000).getFirst("Nats-Dead-Letter-Encoded-Subject"))
                .isEqualTo(reversible);
    }
}
