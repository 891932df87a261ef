package dev.natsbroker.app.remote;

import dev.natsbroker.broker.jetstream.model.Names;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How a running system is reached. Immutable. */
public final class Endpoint {

    /** Host and port are required, because jnats would fill in defaults. */
    private static final Pattern URL = Pattern.compile("(nats|tls)://(\\S+@)?[^\\s@/]+:\\d{1,5}");

    private final String flag;
    private final List<String> urls;
    private final Map<String, String> flags;

    private Endpoint(String flag, List<String> urls, Map<String, String> flags) {
        this.flag = flag;
        this.urls = urls;
        this.flags = Map.copyOf(flags);
    }

    /** The system that {@code flag} and the flags that begin with it describe. */
    public static Endpoint of(String flag, Map<String, String> flags) {
        List<String> urls = List.of(flags.getOrDefault(flag, "").split(",", -1));
        if (!urls.stream().allMatch(URL.asMatchPredicate())) {
            throw new EndpointException(flag + " is required, as nats://HOST:PORT or tls://HOST:PORT");
        }
        if (flags.containsKey(flag + "-tlscert") != flags.containsKey(flag + "-tlskey")) {
            throw new EndpointException(flag + "-tlscert and " + flag + "-tlskey need each other");
        }
        if (flags.containsKey(flag + "-creds") && flags.containsKey(flag + "-nkey")) {
            throw new EndpointException(flag + "-creds and " + flag + "-nkey exclude each other");
        }
        String domain = flags.get(flag + "-domain");
        if (domain != null && !Names.isValid(domain)) {
            throw new EndpointException(flag + "-domain is " + domain + ", but must be one token of a subject");
        }
        return new Endpoint(flag, urls, flags);
    }

    /** What the subjects of its JetStream API begin with. */
    public String apiPrefix() {
        String domain = option("domain");
        return domain == null ? "$JS.API." : "$JS." + domain + ".API.";
    }

    /** Connects under {@code name}; {@code problems} receives the errors of the connection, such as permission violations. */
    public Connection connect(String name, Consumer<String> problems) throws InterruptedException {
        try {
            Options.Builder options = Options.builder()
                    .servers(urls.toArray(String[]::new))
                    .ignoreDiscoveredServers()
                    .hostnameResolveMode(Options.HostnameResolveMode.Unresolved)
                    .connectionName(name)
                    .connectionTimeout(Duration.ofSeconds(10))
                    .reconnectWait(Duration.ofMillis(100))
                    .maxReconnects(-1)
                    .reconnectBufferSize(0) // a request that was given up must not be sent later
                    .supportUTF8Subjects()
                    .noEcho()
                    .errorListener(new Errors(flag, problems));
            authenticate(options);
            encrypt(options);
            return Nats.connect(options.build());
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw new EndpointException("cannot connect to " + flag + ": " + e);
        }
    }

    private void authenticate(Options.Builder options) throws IOException {
        String creds = contentOf("creds");
        String seed = contentOf("nkey");
        if (creds != null) {
            options.authHandler(Nats.staticCredentials(creds.getBytes(StandardCharsets.UTF_8)));
        } else if (seed != null) {
            options.authHandler(Nats.staticCredentials(null, seed.strip().toCharArray()));
        }
    }

    private void encrypt(Options.Builder options) throws IOException, GeneralSecurityException {
        if (urls.stream().anyMatch(url -> url.startsWith("tls:"))
                || flags.keySet().stream().anyMatch(name -> name.startsWith(flag + "-tls"))) {
            options.sslContext(
                    HostVerifyingTrust.context(contentOf("tlsca"), contentOf("tlscert"), contentOf("tlskey")));
        }
        if (option("tlsfirst") != null) {
            options.tlsFirst();
        }
    }

    private @Nullable String contentOf(String option) throws IOException {
        String file = option(option);
        return file == null ? null : Files.readString(Path.of(file));
    }

    private @Nullable String option(String name) {
        return flags.get(flag + '-' + name);
    }

    /** Reports each error once, because reconnects and retries repeat them. */
    private record Errors(String flag, Consumer<String> problems, Set<String> seen) implements ErrorListener {

        Errors(String flag, Consumer<String> problems) {
            this(flag, problems, ConcurrentHashMap.newKeySet());
        }

        @Override
        public void errorOccurred(Connection connection, String error) {
            if (seen.add(error)) {
                problems.accept(flag + ": " + error);
            }
        }

        @Override
        public void exceptionOccurred(Connection connection, Exception exception) {
            errorOccurred(connection, exception.toString());
        }
    }
}
