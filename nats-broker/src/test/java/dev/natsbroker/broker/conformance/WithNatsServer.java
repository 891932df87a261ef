package dev.natsbroker.broker.conformance;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests that run our broker together with a nats-server, whose path is the property {@value ReferenceServer#PATH}. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("full")
@Tag("reference")
@EnabledIfSystemProperty(
        named = ReferenceServer.PATH,
        matches = ".+",
        disabledReason = "name a nats-server with -D" + ReferenceServer.PATH + "=/path/to/nats-server")
public @interface WithNatsServer {}
