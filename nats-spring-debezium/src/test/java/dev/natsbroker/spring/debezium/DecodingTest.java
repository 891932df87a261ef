package dev.natsbroker.spring.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import io.debezium.processors.spi.PostProcessor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes that are read after a migration, and rows that cannot be decoded. */
@Tag("full")
@Tag("capture")
class DecodingTest extends PostgresFixture {
    private static final List<String> DECODED = new CopyOnWriteArrayList<>();

    /** Sees the rows as the source gets them from its engine. */
    public static final class Recorder implements PostProcessor {
        @Override
        public void configure(Map<String, ?> properties) {}

        @Override
        public void apply(Object key, Struct change) {
            String op = change.getString("op");
            if (!op.equals("r")) {
                DECODED.add(change.getStruct("source").get("table") + " " + op + " "
                        + change.get(op.equals("d") ? "before" : "after"));
            }
        }

        @Override
        public void close() {}
    }

    /** Runs the statements while the source is stopped. */
    private List<String> decodedAfter(String sql) throws Exception {
        streams.addStream(stream().build());
        startAndCatchUp().close();
        DECODED.clear();
        jdbc.execute(sql + "; INSERT INTO orders VALUES (7)");
        startAndCatchUp(
                "properties.post.processors=recorder",
                "properties.post.processors.recorder.type=" + Recorder.class.getName());
        assertThat(briefs()).as("the change of another table").contains("c 7");
        return DECODED.stream().filter(each -> !each.startsWith("orders")).toList();
    }

    @Test
    void shouldGiveTheValuesThatWereWrittenBeforeAMigration() throws Exception {
        jdbc.execute("CREATE TABLE items (id TEXT PRIMARY KEY, sold TEXT, price NUMERIC(8, 2), stock INT)");

        assertThat(decodedAfter("""
                INSERT INTO items VALUES ('01', 'yes', 1.25, NULL);
                UPDATE items SET stock = 3;
                ALTER TABLE items ALTER id TYPE INT USING id::int, ALTER sold TYPE BOOLEAN USING sold::boolean,
                    ALTER price TYPE TEXT, ALTER price SET DEFAULT 'free', ALTER stock SET NOT NULL, ALTER stock SET DEFAULT 5;
                INSERT INTO items VALUES (2, TRUE)"""))
                .containsExactly(
                        "items c Struct{id=01,sold=yes,price=1.25}",
                        "items u Struct{id=01,sold=yes,price=1.25,stock=3}",
                        "items c Struct{id=2,sold=true,price=free,stock=5}");
    }

    @Test
    void shouldGiveNoRowRatherThanAWrongOne() throws Exception {
        jdbc.execute("""
                CREATE TYPE mood AS ENUM ('fine');
                CREATE TABLE moods (id INT PRIMARY KEY, mood mood);
                CREATE TABLE grids (id INT PRIMARY KEY, numbers INT[], words TEXT[]);
                CREATE TABLE spans (id INTERVAL PRIMARY KEY);
                CREATE TABLE codes (id INT PRIMARY KEY, code INT NOT NULL);
                INSERT INTO codes VALUES (1, 1), (2, 0)""");

        assertThat(decodedAfter("""
                INSERT INTO moods VALUES (1, 'fine'); ALTER TABLE moods ALTER mood TYPE TEXT; DROP TYPE mood;
                INSERT INTO grids VALUES (1, '{{1},{2}}', NULL), (2, NULL, '{{a}}'), (3, '[0:1]={1,2}', '{}');
                INSERT INTO spans VALUES ('1 second'); UPDATE spans SET id = '178000000 years';
                DELETE FROM codes WHERE id = 1; ALTER TABLE codes DROP CONSTRAINT codes_pkey, ADD PRIMARY KEY (code)"""))
                .containsExactly(
                        "moods c null",
                        "grids c null",
                        "grids c null",
                        "grids c Struct{id=3,numbers=[1, 2],words=[]}",
                        "spans c Struct{id=1000000}",
                        "spans d Struct{id=1000000}",
                        "spans c null",
                        "codes d null");
    }

    @Test
    void shouldGiveNoRowIfAMigrationHidesItsLargeValue() throws Exception {
        List<String> migrations = List.of(
                "ALTER body TYPE INT USING length(body)",
                "ALTER id TYPE UUID USING gen_random_uuid()",
                "RENAME body TO content",
                "RENAME id TO code",
                "RENAME TO renamed");
        StringBuilder sql = new StringBuilder();
        for (int i = 0; i < migrations.size(); i++) {
            jdbc.execute("""
                    CREATE TABLE t%1$d (id INT PRIMARY KEY, body TEXT); ALTER TABLE t%1$d ALTER body SET STORAGE EXTERNAL;
                    INSERT INTO t%1$d VALUES (1, repeat('x', 5000))""".formatted(i));
            sql.append("UPDATE t%1$d SET id = id; ALTER TABLE t%1$d %2$s;".formatted(i, migrations.get(i)));
        }

        assertThat(decodedAfter(sql.toString()))
                .containsExactly("t0 u null", "t1 u null", "t2 u null", "t3 u null", "t4 u null");
    }
}
