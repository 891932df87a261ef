package dev.natsbroker.spring.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Enables detection of annotated listeners on the application's beans; to be used on a configuration class. Requires a
 * {@code NatsConnectionFactory} bean. Converters, validator and defaults are taken from beans ({@code NatsListenerContainerFactory},
 * {@code PayloadConverters}, {@code Validator}) if present, and created otherwise. Not needed with Spring Boot, which auto-configures all of
 * this.
 *
 * @since 0.1.0
 */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Import(NatsListenerBootstrap.class)
public @interface EnableNats {}
