package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.callout.CalloutIssuer;
import dev.natsbroker.spring.callout.oidc.ClaimsMapping;
import dev.natsbroker.spring.callout.oidc.ClaimsMapping.Grant;
import dev.natsbroker.spring.callout.oidc.IssuerJwtDecoder;
import dev.natsbroker.spring.callout.oidc.OidcAuthCallout;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;

/**
 * Auto-configuration for an auth callout service that verifies OpenID Connect access tokens.
 *
 * @since 0.2.0
 */
@AutoConfiguration(after = NatsAuthCalloutAutoConfiguration.class)
@ConditionalOnClass(CalloutIssuer.class)
@ConditionalOnBean(NatsProperties.class)
@ConditionalOnProperty(NatsOidcCalloutAutoConfiguration.ISSUER)
public final class NatsOidcCalloutAutoConfiguration {
    static final String ISSUER = "nats.auth-callout.oidc.issuer-uri";

    private static final String PROPERTIES = "auth-callout.oidc";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(NimbusJwtDecoder.class)
    static class WithSpringSecurity {

        /** The decoder is not a bean, because a web application would pick it up as its own. */
        @Bean
        @ConditionalOnMissingBean
        OidcAuthCallout natsOidcAuthCallout(NatsProperties properties) {
            OidcCalloutProperties oidc = properties.getAuthCallout().getOidc();
            if (oidc.getAudiences().isEmpty()) {
                throw new InvalidNatsPropertiesException(
                        PROPERTIES + ".audiences",
                        "not set",
                        "it must list the 'aud' values of tokens for this server; otherwise any application's token would be accepted",
                        null);
            }
            // There may be two consecutive requests: one to discover the location of the keys, and one for the keys.
            IssuerJwtDecoder decoder = new IssuerJwtDecoder(
                    String.valueOf(oidc.getIssuerUri()),
                    oidc.getAudiences(),
                    oidc.getTimeout().dividedBy(2));
            return new OidcAuthCallout(decoder, mapping(oidc));
        }

        private static ClaimsMapping mapping(OidcCalloutProperties oidc) {
            Map<String, Grant> roles = new LinkedHashMap<>();
            oidc.getRoles()
                    .forEach((name, role) -> roles.put(
                            name,
                            grant(
                                    PROPERTIES + ".roles." + name,
                                    role.getAccount(),
                                    role.getPublish(),
                                    role.getSubscribe())));
            return new ClaimsMapping(
                    oidc.getUserClaim(),
                    oidc.getRolesClaim(),
                    grant(PROPERTIES, oidc.getAccount(), oidc.getPublish(), oidc.getSubscribe()),
                    roles);
        }

        private static Grant grant(
                String place, @Nullable String account, List<String> publish, List<String> subscribe) {
            try {
                return new Grant(account, publish, subscribe);
            } catch (IllegalArgumentException e) {
                throw new InvalidNatsPropertiesException(
                        place,
                        "set to publish " + publish + " and subscribe " + subscribe,
                        String.valueOf(e.getMessage()),
                        e);
            }
        }
    }

    /** Fails the startup. Otherwise no service would respond to the auth callout, and the server would reject every client. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass("org.springframework.security.oauth2.jwt.NimbusJwtDecoder")
    static class WithoutSpringSecurity {
        WithoutSpringSecurity() {
            throw new InvalidNatsPropertiesException(
                    PROPERTIES + ".issuer-uri",
                    "set",
                    "tokens cannot be checked without Spring Security: add the dependency"
                            + " org.springframework.security:spring-security-oauth2-jose",
                    null);
        }
    }
}
