package dev.natsbroker.spring.support;

import java.util.List;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.support.DestinationVariableMethodArgumentResolver;

/**
 * Headers by which an application tells Spring Messaging, Integration, Cloud Function and Cloud Stream where a message goes, which
 * function gets it, or which class it becomes. They are never taken from a received message: its sender would decide all that.
 */
public final class ControlHeaders {
    /** Of the headers that describe a received message, such as its subject. */
    private static final String OWN_PREFIX = "nats_";

    private static final List<String> NAMES = List.of(
            MessageHeaders.REPLY_CHANNEL,
            MessageHeaders.ERROR_CHANNEL,
            DestinationVariableMethodArgumentResolver.DESTINATION_TEMPLATE_VARIABLES_HEADER,
            // Spring Integration
            "acknowledgmentCallback",
            "closeableResource",
            "controlBusArguments",
            "gatherResultChannel",
            "originalErrorChannel",
            "reactorContext",
            "routingSlip",
            "json_resolvableType",
            // Spring Cloud Function
            "expected-content-type",
            "target-protocol");

    private static final List<String> PREFIXES = List.of("spring.cloud.", "scst_", "scf-", "json__");

    private ControlHeaders() {}

    /** Whether the header of this name is one. Spring's count in any letter case, since its routing function looks them up so. */
    public static boolean contains(String header) {
        for (String name : NAMES) {
            if (name.equalsIgnoreCase(header)) {
                return true;
            }
        }
        for (String prefix : PREFIXES) {
            if (header.regionMatches(true, 0, prefix, 0, prefix.length())) {
                return true;
            }
        }
        return header.startsWith(OWN_PREFIX);
    }
}
