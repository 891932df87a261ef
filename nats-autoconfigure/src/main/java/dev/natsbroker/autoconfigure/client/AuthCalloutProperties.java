package dev.natsbroker.autoconfigure.client;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;

/**
 * Settings of auth callout services.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class AuthCalloutProperties {
    /** Seed of the account key that signs responses. Its public key is the issuer in the server's configuration. */
    private @Nullable String issuerSeed;

    /** Seed of the curve key that decrypts requests. Its public key is the xkey in the server's configuration. */
    private @Nullable String xkeySeed;

    /** Authentication with OpenID Connect access tokens. */
    @NestedConfigurationProperty
    private final OidcCalloutProperties oidc = new OidcCalloutProperties();

    public @Nullable String getIssuerSeed() {
        return issuerSeed;
    }

    public void setIssuerSeed(@Nullable String issuerSeed) {
        this.issuerSeed = issuerSeed;
    }

    public @Nullable String getXkeySeed() {
        return xkeySeed;
    }

    public void setXkeySeed(@Nullable String xkeySeed) {
        this.xkeySeed = xkeySeed;
    }

    public OidcCalloutProperties getOidc() {
        return oidc;
    }
}
