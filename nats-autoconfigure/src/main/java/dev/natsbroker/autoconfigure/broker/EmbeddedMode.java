package dev.natsbroker.autoconfigure.broker;

import org.apiguardian.api.API;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.StringUtils;

/**
 * Determines when an application runs an embedded broker.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public enum EmbeddedMode {
    /** Never. */
    FALSE,

    /** Unless {@code nats.servers} is set, so a production profile only has to list its servers. */
    TRUE,

    /** Always: the application connects to its embedded broker, and {@code nats.servers} is ignored. */
    ALWAYS;

    private static final String PROPERTY = NatsBrokerProperties.PREFIX + ".embedded";

    static EmbeddedMode of(Environment environment) {
        return Binder.get(environment).bind(PROPERTY, EmbeddedMode.class).orElse(FALSE);
    }

    static boolean isInUse(Environment environment) {
        EmbeddedMode mode = of(environment);
        return mode == ALWAYS || (mode == TRUE && !namesServers(environment));
    }

    static boolean isOverruled(Environment environment) {
        return of(environment) == TRUE && namesServers(environment);
    }

    static boolean namesServers(Environment environment) {
        String[] servers =
                Binder.get(environment).bind("nats.servers", String[].class).orElseGet(() -> new String[0]);
        return StringUtils.hasText(String.join("", servers));
    }

    /** Matches if an embedded broker is requested, whether or not the application connects to it. */
    static final class Wanted implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return of(context.getEnvironment()) != FALSE;
        }
    }

    /** Matches if the application connects to its embedded broker. */
    static final class InUse implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isInUse(context.getEnvironment());
        }
    }

    /** Matches if configured servers take precedence over the embedded broker. */
    static final class Overruled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isOverruled(context.getEnvironment());
        }
    }
}
