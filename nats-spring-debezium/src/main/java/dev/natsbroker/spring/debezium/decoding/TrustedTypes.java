package dev.natsbroker.spring.debezium.decoding;

import java.util.Set;

/** The types whose values are tested, from the table to a listener. */
public final class TrustedTypes {
    /** As in {@code pg_type.typname}; {@code anyenum} stands for all enums. */
    public static final Set<String> NAMES = Set.of("""
            bool int2 int4 int8 oid float4 float8 numeric money
            text varchar bpchar char name citext anyenum uuid json jsonb xml hstore ltree tsvector bytea bit
            date time timetz timestamp timestamptz interval
            int4range int8range numrange daterange tsrange tstzrange
            inet cidr macaddr macaddr8 point vector halfvec sparsevec""".split("\\s", -1));

    private TrustedTypes() {}

    /** Whether it is one of these types, or an array of one, whose name begins with an underscore. */
    public static boolean contains(String typname) {
        return NAMES.contains(typname.startsWith("_") ? typname.substring(1) : typname);
    }
}
