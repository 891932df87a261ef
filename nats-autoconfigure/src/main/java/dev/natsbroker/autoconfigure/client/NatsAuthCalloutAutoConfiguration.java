package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.callout.CalloutIssuer;
import java.util.function.Supplier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration for the keys of auth callout services.
 *
 * @since 0.2.0
 */
@AutoConfiguration(after = NatsAutoConfiguration.class)
@ConditionalOnClass(CalloutIssuer.class)
@ConditionalOnBean(NatsProperties.class)
@ConditionalOnProperty("nats.auth-callout.issuer-seed")
public final class NatsAuthCalloutAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    CalloutIssuer natsCalloutIssuer(NatsProperties properties) {
        AuthCalloutProperties callout = properties.getAuthCallout();
        String seed = callout.getIssuerSeed();
        CalloutIssuer issuer =
                checked("issuer-seed", "an account", () -> CalloutIssuer.ofSeed(seed == null ? "" : seed));
        String xkeySeed = callout.getXkeySeed();
        return xkeySeed == null ? issuer : checked("xkey-seed", "a curve key", () -> issuer.withXkeySeed(xkeySeed));
    }

    private static CalloutIssuer checked(String property, String kind, Supplier<CalloutIssuer> issuer) {
        try {
            return issuer.get();
        } catch (IllegalArgumentException e) {
            throw new InvalidNatsPropertiesException(
                    "auth-callout." + property, "not the seed of " + kind, String.valueOf(e.getMessage()), e);
        }
    }
}
