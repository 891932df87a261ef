package dev.natsbroker.spring.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.Period;
import java.util.Date;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** The changes here that have no units are as 0.5.0 has stored them. */
class ColumnValuesTest {
    private static final Duration LENGTH = Duration.ofMinutes(90);

    record Row<T>(T theValue) {}

    static final class Minutes extends ValueDeserializer<Duration> {
        @Override
        public Duration deserialize(JsonParser parser, DeserializationContext context) {
            return Duration.ofMinutes(parser.getLongValue());
        }
    }

    private JsonMapper json = JsonMapper.shared();

    private <T> Change<T> read(String envelope, JavaType row) {
        return json.readValue(
                envelope.replace('\'', '"'), json.getTypeFactory().constructParametricType(Change.class, row));
    }

    /** Also checks that the change can be passed on. */
    private Object valueOf(String value, Class<?> type, String members) {
        JavaType row = json.getTypeFactory().constructParametricType(Row.class, type);
        Change<Row<?>> change = read("{'op':'c','after':{'the_value':" + value + "}" + members + "}", row);
        assertThat(read(json.writeValueAsString(change), row)).isEqualTo(change);
        return Objects.requireNonNull(change.after()).theValue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            5400000000                    | java.time.Duration       | PT1H30M
            5400000000                    | long                     | 5400000000
            'P0Y1M1DT-1H0M-0.5S'          | java.time.Duration       | PT753H29M59.5S
            'P1Y2M600DT0H0M0S'            | java.time.Period         | P1Y2M600D
            -2716200000000                | java.time.Period         | P-1M-1D
            63115200000000                | java.time.Period         | P2Y
            63072000000000                | java.time.Period         | P730D
            'infinity'                    | java.time.Instant        | +1000000000-12-31T23:59:59.999999999Z
            'infinity'                    | java.time.OffsetDateTime | +999999999-12-31T23:59:59.999999999-18:00
            '-infinity'                   | java.time.ZonedDateTime  | -999999999-01-01T00:00Z
            '-infinity'                   | java.time.LocalDateTime  | -999999999-01-01T00:00
            'infinity'                    | java.lang.String         | infinity
            '+5877611-06-21'              | java.time.LocalDate      | +999999999-12-31
            '-5877611-06-22'              | java.time.LocalDate      | -999999999-01-01
            '-0043-03-15T12:00:00Z'       | java.time.LocalDateTime  | -0043-03-15T12:00
            'NEGATIVE_INFINITY'           | double                   | -Infinity
            """)
    void shouldFillTheDeclaredType(String value, Class<?> type, String expected) {
        assertThat(valueOf(value, type, "")).hasToString(expected);
    }

    @Test
    void shouldTakeTheUnitFromTheChange() {
        assertThat(valueOf("5400000000", Duration.class, ",'units':{'the_value':'micros'}"))
                .isEqualTo(LENGTH);
        assertThat(valueOf("5400", Duration.class, ",'units':{}")).isEqualTo(LENGTH);
        assertThat(valueOf("1000000", Date.class, ",'units':{'the_value':'micros'}"))
                .isEqualTo(Date.from(Instant.ofEpochSecond(1)));
    }

    @Test
    void shouldRefuseHoursForAPeriod() {
        assertThatThrownBy(() -> valueOf("5400000000", Period.class, ""))
                .hasMessageContainingAll("[theValue]", "declare a Duration");
    }

    @Test
    void shouldObeyTheDeclarationOfAProperty() {
        record Lengths(
                Optional<Duration> a,
                Set<Duration> b,
                @JsonAlias("x") Duration c,
                @JsonFormat(pattern = "SECONDS") Duration d,
                @JsonDeserialize(using = Minutes.class) Duration e) {}
        String envelope = "{'op':'d','before':{'a':5400000000,'b':[5400000000],'x':5400000000,'d':5400,'e':90}}";

        assertThat(read(envelope, json.constructType(Lengths.class)).before())
                .isEqualTo(new Lengths(Optional.of(LENGTH), Set.of(LENGTH), LENGTH, LENGTH, LENGTH));
    }

    @Test
    void shouldLeaveAValueToTheApplicationsDeserializer() {
        record Booking(Duration length) {}
        json = JsonMapper.builder()
                .addModule(new SimpleModule().addDeserializer(Duration.class, new Minutes()))
                .build();

        assertThat(read("{'op':'c','after':{'length':90}}", json.constructType(Booking.class))
                        .after())
                .isEqualTo(new Booking(LENGTH));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReadADurationThatWasPassedOnAsANumber(boolean hasNanos) {
        json = JsonMapper.builder()
                .enable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .configure(DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS, hasNanos)
                .configure(DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS, hasNanos)
                .build();

        assertThat(valueOf("5400000000", Duration.class, "")).isEqualTo(LENGTH);
    }
}
