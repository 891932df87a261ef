package dev.natsbroker.spring.exchange;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Scans for {@link NatsExchange} interfaces and registers a client bean for each; to be used on a configuration class. Clients send through
 * the {@code NatsOperations} bean or, if they name a connection, through a template for that connection.
 *
 * @since 0.1.0
 */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Import(NatsExchangeRegistrar.class)
public @interface EnableNatsExchanges {
    /** Base packages to scan, including subpackages; defaults to the package of the annotated class. */
    String[] basePackages() default {};

    /** Classes whose packages are scanned. */
    Class<?>[] basePackageClasses() default {};

    /** Interfaces to register; if set, only explicitly named packages are scanned. */
    Class<?>[] clients() default {};
}
