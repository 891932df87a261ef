package dev.natsbroker.spring.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.change.Change;
import dev.natsbroker.spring.debezium.decoding.TrustedTypes;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.TypeFactory;

/** Each value of {@code trusted-types.txt} as a key, in a column and in an array: from a snapshot, from an insert, and read again for an update. */
@Tag("full")
@Tag("capture")
class TrustedTypesTest extends PostgresFixture {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Set<String> NOT_INDEXABLE = Set.of("json", "xml", "point");
    private static final Map<String, Class<?>> CLASSES = Stream.<Class<?>>of(
                    Boolean.class,
                    Short.class,
                    Integer.class,
                    Long.class,
                    Float.class,
                    Double.class,
                    BigDecimal.class,
                    String.class,
                    UUID.class,
                    Map.class,
                    byte[].class,
                    float[].class,
                    LocalDate.class,
                    LocalTime.class,
                    OffsetTime.class,
                    LocalDateTime.class,
                    Instant.class,
                    OffsetDateTime.class,
                    Duration.class,
                    Period.class,
                    Point.class)
            .collect(Collectors.toMap(Class::getSimpleName, type -> type));

    private final TimeZone zone = TimeZone.getDefault();

    record Point(double x, double y) {}

    record Row<T>(T one, List<T> many) {}

    private record Sample(String type, Class<?> property, String written, String expected) {
        String typeName() {
            return type.replaceAll("\"|\\(.*", "");
        }

        String table() {
            return "of_" + type.replaceAll("\\W", "_");
        }
    }

    private static List<Sample> samples() throws IOException {
        List<Sample> samples = new ArrayList<>();
        new ClassPathResource("trusted-types.txt")
                .getContentAsString(StandardCharsets.UTF_8)
                .lines()
                .skip(1)
                .forEach(line -> {
                    String[] cells = line.split(" \\| ", -1);
                    Arrays.stream(cells)
                            .skip(2)
                            .map(cell -> cell.split(" -> ", -1))
                            .forEach(value -> samples.add(new Sample(
                                    cells[0],
                                    Objects.requireNonNull(CLASSES.get(cells[1])),
                                    value[0],
                                    value[value.length - 1])));
                });
        return samples;
    }

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(zone);
    }

    @Test
    void shouldHaveSamplesOfEveryType() throws IOException {
        assertThat(samples()).map(Sample::typeName).containsAll(TrustedTypes.NAMES);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            .*,                          America/St_Johns, isostring, numeric
            date|time.*|interval,        Asia/Kolkata,     adaptive,  string
            date|time.*\\(3\\),           UTC,              connect,   numeric
            """)
    void shouldGiveTheSameRightValueOnEveryWay(String types, String jvmZone, String times, String intervals)
            throws Exception {
        TimeZone.setDefault(TimeZone.getTimeZone(jvmZone));
        List<Sample> samples = supported(samples())
                .filter(sample -> sample.type().matches(types))
                .toList();
        streams.addStream(stream().build());
        createTypes();
        forEachTable(samples, TrustedTypesTest::definitionOf);
        insert(samples);
        startAndCatchUp(
                "properties.column.exclude.list=.*padding",
                "properties.time.precision.mode=" + times,
                "properties.interval.handling.mode=" + intervals);

        forEachTable(samples, sample -> "DELETE FROM " + sample.table());
        insert(samples);
        forEachTable(samples, sample -> "UPDATE " + sample.table() + " SET id = id");
        awaitCaughtUp();

        Map<String, List<StoredChange>> byId = stored().stream()
                .collect(Collectors.groupingBy(change -> change.key().split(",", -1)[0]));
        SoftAssertions.assertSoftly(softly -> IntStream.range(0, samples.size())
                .forEach(id ->
                        softly.check(() -> check(samples.get(id), byId.getOrDefault(String.valueOf(id), List.of())))));
    }

    private Stream<Sample> supported(List<Sample> samples) {
        boolean hasVectors = !jdbc.queryForList("SELECT 1 FROM pg_available_extensions WHERE name = 'vector'")
                .isEmpty();
        boolean hasInfiniteIntervals = !jdbc.queryForList(
                        "SELECT 1 WHERE current_setting('server_version_num')::int >= 170000")
                .isEmpty();
        return samples.stream()
                .filter(sample -> hasVectors || !sample.typeName().matches("vector|.*vec"))
                .filter(sample -> hasInfiniteIntervals
                        || !(sample.type().equals("interval")
                                && sample.written().endsWith("infinity")));
    }

    private void createTypes() {
        jdbc.queryForList(
                        "SELECT name FROM pg_available_extensions WHERE name IN ('citext', 'hstore', 'ltree', 'vector')",
                        String.class)
                .forEach(extension -> jdbc.execute("CREATE EXTENSION " + extension));
        jdbc.execute(
                "CREATE TYPE rating AS ENUM ('PG-13', 'not rated'); CREATE DOMAIN price NUMERIC(8, 2); CREATE DOMAIN moment TIMESTAMPTZ(3)");
    }

    /** The padding fills the row, so PostgreSQL stores outside of it every value of more than 24 bytes. */
    private static String definitionOf(Sample sample) {
        return """
                CREATE TABLE %1$s (id INT, key %2$s, one %2$s, many %2$s[] NOT NULL, padding TEXT DEFAULT repeat('x', 3000), PRIMARY KEY (%3$s));
                ALTER TABLE %1$s ALTER padding SET STORAGE PLAIN""".formatted(
                        sample.table(),
                        sample.type().replace("anyenum", "rating"),
                        NOT_INDEXABLE.contains(sample.type()) ? "id" : "id, key");
    }

    private void forEachTable(List<Sample> samples, Function<Sample, String> statement) {
        jdbc.execute(samples.stream().map(statement).distinct().collect(Collectors.joining(";")));
    }

    private void insert(List<Sample> samples) {
        forEachTable(
                samples,
                sample -> "INSERT INTO %s SELECT %d, v, v, ARRAY[v, NULL, v] FROM (SELECT $v$%s$v$::%s) given (v)"
                        .formatted(
                                sample.table(),
                                samples.indexOf(sample),
                                sample.written(),
                                sample.type().replace("anyenum", "rating")));
    }

    private static void check(Sample sample, List<StoredChange> changes) {
        assertThat(changes).map(StoredChange::op).as("%s", sample).containsExactly("r", "d", "c", "u");
        StoredChange first = changes.get(0);
        assertThat(changes).map(StoredChange::subject).as("%s", sample).containsOnly(first.subject());
        assertThat(changes.subList(2, 4))
                .map(StoredChange::after)
                .as("%s", sample)
                .containsOnly(first.after());
        Row<?> row = Objects.requireNonNull(read(sample, first).after());
        assertThat(textOf(row.one())).as("%s", sample).isEqualTo(sample.expected());
        assertThat(row.many())
                .map(TrustedTypesTest::textOf)
                .as("%s", sample)
                .containsExactly(sample.expected(), "no value", sample.expected());
        assertThat(read(sample, changes.get(1)).before()).as("%s", sample).isNotNull();
    }

    private static Change<Row<?>> read(Sample sample, StoredChange change) {
        TypeFactory types = JSON.getTypeFactory();
        return JSON.readValue(
                change.envelope().toString(),
                types.constructParametricType(
                        Change.class, types.constructParametricType(Row.class, sample.property())));
    }

    private static String textOf(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return "\\x" + HexFormat.of().formatHex(bytes);
        }
        return value instanceof float[] numbers ? Arrays.toString(numbers) : Objects.toString(value, "no value");
    }
}
