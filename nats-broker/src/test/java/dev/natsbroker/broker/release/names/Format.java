package dev.natsbroker.broker.release.names;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.natsbroker.broker.json.DeclaredMember;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;

/** What turns a record into JSON, and so decides the names of its members. */
enum Format {
    JAVA_JSON("@JsonName"),
    GO_JSON("@JsonName"),
    JACKSON("@JsonProperty");

    /** The annotation that gives a component another name. */
    final String annotation;

    Format(String annotation) {
        this.annotation = annotation;
    }

    List<DeclaredMember> membersOf(Class<?> type) {
        return switch (this) {
            case JAVA_JSON -> DeclaredMember.ofJavaJson(type);
            case GO_JSON -> DeclaredMember.ofGoJson(type);
            case JACKSON ->
                Arrays.stream(type.getRecordComponents())
                        .map(Format::jacksonMember)
                        .toList();
        };
    }

    private static DeclaredMember jacksonMember(RecordComponent component) {
        JsonProperty renamed = component.getAccessor().getAnnotation(JsonProperty.class);
        String name = renamed == null || renamed.value().isEmpty() ? component.getName() : renamed.value();
        return new DeclaredMember(name, component.getGenericType(), false, false);
    }
}
