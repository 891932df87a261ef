package dev.natsbroker.broker.json;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;

/** A member as the encoder and the decoder see it, for the tests of other packages. */
public record DeclaredMember(String name, Type type, boolean isInline, boolean isUnsigned) {

    /** Whether {@link JavaJson} and {@link GoJson} write this type member by member. */
    public static boolean areIn(Class<?> type) {
        return Struct.isOne(type) && !JsonWritable.class.isAssignableFrom(type);
    }

    public static List<DeclaredMember> ofJavaJson(Class<?> type) {
        return of(type, Dialect.JAVA);
    }

    public static List<DeclaredMember> ofGoJson(Class<?> type) {
        return of(type, Dialect.GO);
    }

    private static List<DeclaredMember> of(Class<?> type, Dialect dialect) {
        return Arrays.stream(Struct.of(type, dialect).members)
                .map(member -> new DeclaredMember(member.name, member.type, member.isInline, member.isUnsigned))
                .toList();
    }
}
