package dev.natsbroker.autoconfigure.broker;

import org.apiguardian.api.API;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Tracing of an account's messages that have a sampled traceparent header.
 *
 * @param dest Subject for trace events.
 * @param sampling Percentage of sampled messages to trace.
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record MessageTraceProperties(
        @DefaultValue("") String dest, @DefaultValue("100") int sampling) {}
