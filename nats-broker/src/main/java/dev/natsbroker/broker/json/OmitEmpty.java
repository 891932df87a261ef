package dev.natsbroker.broker.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Omits a member that is null, empty, zero, false or the first constant of a {@link WireName}. A boxed number is omitted only if it is null. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface OmitEmpty {}
