package dev.natsbroker.broker.json;

/** The conventions by which a value becomes JSON. */
enum Dialect {
    /** Those of {@link GoJson}. */
    GO,
    /** Those of {@link JavaJson}. */
    JAVA;

    /** The end of the name of a component that is a {@code time.Duration} in Go. */
    static final String NANOS = "Nanos";

    /** The name of the member for a component. */
    String nameOf(String component) {
        if (this == JAVA) {
            return component;
        }
        StringBuilder name = new StringBuilder();
        int end = component.length() - (component.endsWith(NANOS) ? NANOS.length() : 0);
        for (int i = 0; i < end; i++) {
            char letter = component.charAt(i);
            name.append(Character.isUpperCase(letter) ? "_" : "").append(Character.toLowerCase(letter));
        }
        return name.toString();
    }

    /** Whether a value of this type is a string with its JSON in Go's dialect. */
    boolean embeds(Class<?> type) {
        return this == JAVA && type.getSuperclass() == Record.class && type.isAnnotationPresent(AlwaysGoJson.class);
    }
}
