package dev.natsbroker.spring.annotation;

import dev.natsbroker.spring.listener.method.ListenerReflectiveProcessor;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Container annotation for repeated {@link NatsListener} annotations; each defines a separate listener.
 *
 * @since 0.1.0
 */
@Documented
@Reflective(ListenerReflectiveProcessor.class)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface NatsListeners {
    /** The listeners. */
    NatsListener[] value();
}
