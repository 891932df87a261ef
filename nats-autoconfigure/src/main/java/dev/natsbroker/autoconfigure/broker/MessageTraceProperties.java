package dev.natsbroker.autoconfigure.broker;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Tracing of the messages of an account whose traceparent header says that they are sampled.
 *
 * @param dest Subject for trace events.
 * @param sampling Percentage of sampled messages to trace.
 */
public record MessageTraceProperties(
        @DefaultValue("") String dest, @DefaultValue("100") int sampling) {}
