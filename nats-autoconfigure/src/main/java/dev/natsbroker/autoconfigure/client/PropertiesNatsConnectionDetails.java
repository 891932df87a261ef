package dev.natsbroker.autoconfigure.client;

import io.nats.client.Options;
import java.io.IOException;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.io.Resource;
import org.springframework.util.Assert;

/**
 * Connection details from the properties. Other sources of details override the values that they supply themselves.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class PropertiesNatsConnectionDetails implements NatsConnectionDetails {
    private final NatsConnectionProperties properties;
    private final @Nullable SslBundles sslBundles;

    /** Details from {@code properties}, with their SSL bundle from {@code sslBundles}. */
    public PropertiesNatsConnectionDetails(NatsConnectionProperties properties, @Nullable SslBundles sslBundles) {
        this.properties = properties;
        this.sslBundles = sslBundles;
    }

    @Override
    public List<String> getServers() {
        List<String> servers = properties.getServers();
        return servers.isEmpty() ? List.of(Options.DEFAULT_URL) : servers;
    }

    @Override
    public @Nullable String getUsername() {
        return properties.getUsername();
    }

    @Override
    public @Nullable String getPassword() {
        return properties.getPassword();
    }

    @Override
    public @Nullable String getToken() {
        return properties.getToken();
    }

    @Override
    public @Nullable String getNkeySeed() {
        return properties.getNkeySeed();
    }

    @Override
    public @Nullable String getJwt() {
        return properties.getJwt();
    }

    @Override
    public @Nullable String getCredentials() {
        Resource file = properties.getCredentialsFile();
        if (file == null) {
            return properties.getCredentials();
        }
        try {
            return CredentialsText.of(file.getContentAsByteArray());
        } catch (IOException e) {
            throw new InvalidNatsPropertiesException(
                    "credentials-file", file.toString(), "it cannot be read: " + e.getMessage(), e);
        }
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
        String bundle = properties.getSsl().getBundle();
        if (bundle == null || bundle.isEmpty()) {
            return null;
        }
        Assert.state(sslBundles != null, () -> "SSL bundle '" + bundle + "' is set, but there are no SSL bundles");
        return sslBundles.getBundle(bundle);
    }
}
