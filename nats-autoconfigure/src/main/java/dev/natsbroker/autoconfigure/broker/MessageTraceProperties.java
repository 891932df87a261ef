package dev.natsbroker.autoconfigure.broker;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Tracing of the messages of an account whose traceparent header says that they are sampled.
 *
 * @param dest Subject of the reports.
 * @param sampling Percentage of these messages that are traced.
 */
public record MessageTraceProperties(
        @DefaultValue("") String dest, @DefaultValue("100") int sampling) {}
