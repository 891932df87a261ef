package dev.natsbroker.spring.signature;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a listener method of a {@link SignatureContract}, and says what it gets and what must come of it. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Signature {
    Kind[] kinds() default {Kind.CORE, Kind.REQUEST, Kind.JETSTREAM, Kind.BATCH, Kind.BUCKET};

    /** The default fits a {@code List<String>}, which all kinds can take. The placeholder {@code {id}} of the subject or key is 7. */
    String payload() default "[\"order\"]";

    /** Each as {@code name=value}. */
    String[] headers() default {};

    /** The text of what the method passes to {@link SignatureContract#work}. */
    String sees() default "tea";

    /** The payloads of the results, for the kinds that send any. An empty reply does not count. */
    String[] sends() default {};

    /** Whether it is declared to return messages, so that the kinds that send nothing refuse it. */
    boolean returnsMessages() default false;

    /** A part of the failure of the start; empty if it starts. */
    String refusal() default "";

    /** A part of a line that is logged; empty if none is expected. */
    String warning() default "";
}
