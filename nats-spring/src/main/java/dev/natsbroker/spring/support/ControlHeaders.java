package dev.natsbroker.spring.support;

import java.util.List;
import org.apiguardian.api.API;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.support.DestinationVariableMethodArgumentResolver;

/**
 * The headers that control routing, function selection and target types in Spring Messaging, Integration, Cloud Function and Cloud Stream.
 * They are never mapped from a received message, because its sender would gain that control.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ControlHeaders {
    /** Prefix of the headers that describe a received message, such as its subject. */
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

    /** Whether the given header is a control header. Spring's headers match case-insensitively, as in its routing function. */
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
