package dev.natsbroker.spring.annotation;

import dev.natsbroker.spring.listener.method.ListenerReflectiveProcessor;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

/**
 * Marks one of the methods that share the consumer of a class annotated with {@link JetStreamListener}, and says which messages it takes.
 * Arguments, results and {@code @SendTo} are as for a listener method.
 *
 * <p>Each message goes to one method, the first of these that there is:
 *
 * <ol>
 *   <li>the method whose {@link #types} have the message's type, and whose {@link #subjects} match if it has any;
 *   <li>the method with only {@link #subjects} that match;
 *   <li>the method without attributes that takes the class of the payload, as the sender has named it or as {@link JetStreamListener#payloadType}
 *       reads it;
 *   <li>the {@linkplain #isDefault default} method.
 * </ol>
 *
 * Among equals, the narrower subject or the subclass wins. A message for which there is no method is dead-lettered.
 *
 * <p>String attributes support <code>${…}</code> placeholders and <code>#{…}</code> SpEL expressions.
 *
 * @since 0.4.0
 */
@Documented
@Reflective(ListenerReflectiveProcessor.class)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface JetStreamHandler {

    /** Alias for {@link #subjects}. */
    @AliasFor("subjects")
    String[] value() default {};

    /**
     * The subjects of its messages, with wildcards and placeholders. They do not change the consumer's filter. Without placeholders of its own,
     * the method has those of the listener's subjects.
     */
    @AliasFor("value")
    String[] subjects() default {};

    /** The types of its messages: values of {@link JetStreamListener#typeHeader}, or else of the CloudEvents attribute {@code type}. */
    String[] types() default {};

    /** Whether it takes the messages that no other method takes. */
    boolean isDefault() default false;
}
