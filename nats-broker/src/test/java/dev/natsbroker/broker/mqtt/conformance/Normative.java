package dev.natsbroker.broker.mqtt.conformance;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The normative statements that a test checks, without {@code MQTT-}: {@code "3.1.0-1 3.1.2-4..6"}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Normative {

    /** Of MQTT 3.1.1. */
    String v3() default "";

    /** Of MQTT 5.0. */
    String v5() default "";
}
