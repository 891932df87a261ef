package dev.natsbroker.spring.cloud.stream.provisioning;

import dev.natsbroker.spring.cloud.stream.binding.BoundFunctions;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsExtendedBindingProperties;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.support.SubjectMatcher;
import dev.natsbroker.spring.topology.Provision;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.config.BindingProperties;
import org.springframework.cloud.stream.config.BindingServiceProperties;
import org.springframework.util.StringUtils;

/**
 * The application's input bindings whose destinations have wildcards. Each reads one stream, so outputs, which are bound first, must not
 * create their own streams for its subjects. Thread-safe.
 *
 * @param functions provides the common properties of the bindings
 * @param extensions the NATS-specific binding properties
 */
public record WildcardInputs(BoundFunctions functions, NatsExtendedBindingProperties extensions) {

    /** The stream that an input of the same binder needs for this subject of an output; null if there is no such input. */
    @Nullable
    StreamWish covering(String subject, @Nullable String output, Provision byDefault) {
        BindingServiceProperties all = functions.properties();
        if (all == null) {
            return null;
        }
        String binder = output == null ? null : all.getBinder(output);
        for (String name : new TreeSet<>(all.getBindings().keySet())) {
            BindingProperties binding = all.getBindingProperties(name);
            for (String pattern : StringUtils.tokenizeToStringArray(binding.getDestination(), ",")) {
                String destination = withoutPlaceholders(pattern);
                if (Objects.equals(binding.getBinder(), binder) && covers(destination, subject)) {
                    NatsConsumerProperties input = extensions.getExtendedConsumerProperties(name);
                    if (!input.isCore() && input.getProvision() != Provision.NONE) {
                        return StreamWish.of(
                                destination,
                                input.getStream(),
                                Objects.requireNonNullElse(input.getProvision(), byDefault));
                    }
                }
            }
        }
        return null;
    }

    private static String withoutPlaceholders(String destination) {
        try {
            return SubjectPattern.parse(destination).subject();
        } catch (IllegalArgumentException e) {
            return destination; // reported when its own binding is provisioned
        }
    }

    /** Whether a destination's wildcards match a strict superset of a subject, which may also contain wildcards. */
    static boolean covers(String destination, String subject) {
        return SubjectMatcher.covers(destination, subject) && !destination.equals(subject);
    }
}
