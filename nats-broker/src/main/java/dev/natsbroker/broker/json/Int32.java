package dev.natsbroker.broker.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** An {@code int} that is Go's {@code int32}, and so rejects larger numbers. Any other stands for Go's {@code int}, and clamps them. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Int32 {}
