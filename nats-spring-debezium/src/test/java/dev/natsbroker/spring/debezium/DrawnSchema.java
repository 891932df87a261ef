package dev.natsbroker.spring.debezium;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Draws tables, and the writes and migrations for them. Each result is the SQL of one transaction. */
final class DrawnSchema {
    private static final int KEYS = 30;
    private static final String LARGE = "(SELECT string_agg(md5((i + %d)::text), '') FROM generate_series(1, 150) i)";
    private static final List<String> TYPES = List.of("INT", "BIGINT", "TEXT", "BOOLEAN", "DATE", "UUID", "INT[]");

    private static final List<String> MAINTENANCE = List.of(
            "REINDEX TABLE CONCURRENTLY @table",
            "VACUUM FULL @table",
            "CLUSTER @table USING @pk",
            "ALTER TABLE @table ALTER tenant SET STATISTICS 50",
            "ALTER TABLE @table ALTER tenant SET DEFAULT 'a b'",
            "ALTER TABLE @table ALTER tenant TYPE VARCHAR(50)",
            "GRANT SELECT (body) ON @table TO PUBLIC",
            "ALTER TABLE @table ADD @new TEXT");

    private final Random random;
    private final List<DrawnTable> tables = new ArrayList<>();
    private int names;

    DrawnSchema(Random random) {
        this.random = random;
    }

    String create(boolean isPartitioned) {
        DrawnTable table = new DrawnTable(isPartitioned);
        tables.add(table);
        return table.create() + table.addColumn() + table.addColumn() + table.upsert() + table.upsert();
    }

    String write() {
        return oneOf(tables).write();
    }

    /** As Flyway runs a script: rows change before and after the definition, and all of it is committed at once. */
    String migrate() {
        DrawnTable table = oneOf(tables);
        return table.write() + table.alter() + (random.nextBoolean() ? table.write() : "");
    }

    /** Statements that change no row, each for a transaction of its own. */
    List<String> maintain() {
        DrawnTable table = oneOf(tables);
        List<String> choices = new ArrayList<>(MAINTENANCE);
        if (table.isPartitioned) {
            int from = 1000 + ++names;
            String create = "CREATE TABLE @part%d PARTITION OF @table FOR VALUES FROM (%d) TO (%d)"
                    .formatted(from, from, from + 1);
            choices.addAll(List.of(create, create + "; DROP TABLE @part" + from, create + "; TRUNCATE @part" + from));
        }
        return Stream.of(oneOf(choices).replace("@new", "m" + ++names).split("; ", -1))
                .map(table::sql)
                .toList();
    }

    private <T> T oneOf(Collection<T> choices) {
        return List.copyOf(choices).get(random.nextInt(choices.size()));
    }

    private String valueOf(String type) {
        return convert(String.valueOf(random.nextInt(100)), type);
    }

    private static String convert(String number, String type) {
        return switch (type) {
            case "BOOLEAN" -> "(" + number + " % 2 = 0)";
            case "TEXT" -> "('yes ' || " + number + ")";
            case "DATE" -> "(DATE '2026-01-01' + " + number + ")";
            case "UUID" -> "md5(" + number + "::text)::uuid";
            case "INT[]" -> "ARRAY[" + number + ", 1]";
            default -> number;
        };
    }

    private final class DrawnTable {
        private final boolean isPartitioned;
        private final Map<String, String> columns = new TreeMap<>();
        private final String identity = "t" + ++names;
        private String name = identity;
        private String key = "id";
        private boolean hasWideKey;

        DrawnTable(boolean isPartitioned) {
            this.isPartitioned = isPartitioned;
        }

        /** Fills in the table's names. */
        private String sql(String template) {
            return template.replace("@table", name)
                            .replace("@key", key)
                            .replace("@pk", identity + "_pk")
                            .replace("@part", identity + "_part")
                    + ";\n";
        }

        String create() {
            columns.clear();
            hasWideKey = false;
            return sql(
                    "CREATE TABLE @table (@key INT CONSTRAINT @pk PRIMARY KEY, tenant TEXT NOT NULL DEFAULT 'a b', body TEXT)"
                            + (isPartitioned
                                    ? " PARTITION BY RANGE (@key); CREATE TABLE @part0 PARTITION OF @table FOR VALUES FROM (0) TO (15);"
                                            + " CREATE TABLE @part1 PARTITION OF @table FOR VALUES FROM (15) TO (1000)"
                                    : ""));
        }

        String write() {
            int row = random.nextInt(KEYS);
            int other = random.nextInt(KEYS);
            String some = " WHERE @key BETWEEN " + row + " AND " + (row + 3);
            String column = oneOf(columns.keySet());
            return switch (random.nextInt(6)) {
                case 0 -> sql("DELETE FROM @table" + some);
                case 1 ->
                    sql("DELETE FROM @table WHERE @key = " + other + "; UPDATE @table SET @key = " + other
                            + " WHERE @key = " + row);
                case 2 -> sql("UPDATE @table SET body = " + LARGE.formatted(other) + some);
                case 3 -> sql("UPDATE @table SET " + column + " = " + valueOf(columns.get(column)));
                default -> upsert();
            };
        }

        String upsert() {
            int row = random.nextInt(KEYS);
            String column = oneOf(columns.keySet());
            return sql(
                    "INSERT INTO @table (@key, %1$s) SELECT generate_series(%2$d, %2$d + 7), %3$s ON CONFLICT ON CONSTRAINT @pk DO UPDATE SET %1$s = %3$s"
                            .formatted(column, row, valueOf(columns.get(column))));
        }

        String alter() {
            String column = oneOf(columns.keySet());
            return switch (random.nextInt(isPartitioned ? 14 : 10)) {
                case 0 -> addColumn();
                case 1 -> dropColumn(column) + addColumn();
                case 2, 3 -> changeType(column);
                case 4 ->
                    rename("ALTER TABLE @table RENAME " + column, next -> columns.put(next, columns.remove(column)));
                case 5 -> rename("ALTER TABLE @table RENAME @key", next -> key = next);
                case 6 -> rename("ALTER TABLE @table RENAME", next -> name = next);
                case 7 -> changeKey();
                case 8 -> sql("DROP TABLE @table") + create() + addColumn() + upsert();
                case 9 -> sql("TRUNCATE @table") + upsert();
                case 10, 11 -> sql("TRUNCATE @part1");
                case 12 ->
                    sql("DROP TABLE @part0; CREATE TABLE @part0 PARTITION OF @table FOR VALUES FROM (0) TO (15)");
                default ->
                    sql(
                            "ALTER TABLE @table DETACH PARTITION @part0; UPDATE @part0 SET body = 'detached'; ALTER TABLE @table ATTACH PARTITION @part0 FOR VALUES FROM (0) TO (15)");
            };
        }

        String addColumn() {
            String column = "c" + ++names;
            String type = oneOf(TYPES);
            columns.put(column, type);
            return sql("ALTER TABLE @table ADD " + column + " " + type
                    + (random.nextInt(3) > 0 ? " NOT NULL DEFAULT " + valueOf(type) : ""));
        }

        private String dropColumn(String column) {
            columns.remove(column);
            return sql("ALTER TABLE @table DROP " + column);
        }

        private String changeType(String column) {
            String type = oneOf(TYPES);
            columns.put(column, type);
            return sql(
                    "ALTER TABLE @table ALTER %1$s DROP DEFAULT, ALTER %1$s TYPE %2$s USING %3$s, ALTER %1$s SET DEFAULT %4$s"
                            .formatted(column, type, convert("length(" + column + "::text)", type), valueOf(type)));
        }

        private String rename(String statement, Consumer<String> renamed) {
            String next = "t" + ++names;
            String sql = sql(statement + " TO " + next);
            renamed.accept(next);
            return sql;
        }

        private String changeKey() {
            hasWideKey = !hasWideKey;
            return sql("ALTER TABLE @table DROP CONSTRAINT @pk; ALTER TABLE @table ADD CONSTRAINT @pk PRIMARY KEY ("
                    + (hasWideKey ? "tenant, " : "") + "@key)");
        }
    }
}
