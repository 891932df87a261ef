package dev.natsbroker.app.remote;

import dev.natsbroker.broker.auth.CredentialsFile;
import dev.natsbroker.broker.jetstream.model.Names;
import dev.natsbroker.broker.text.NativeText;
import dev.natsbroker.spring.client.dial.Dialer;
import dev.natsbroker.spring.client.dial.NameCheck;
import dev.natsbroker.spring.client.dial.ServerUrls;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** How a running system is reached. Immutable. */
public final class Endpoint {

    /** Scheme and host are required, because jnats would fill in localhost. */
    private static final Pattern URL =
            Pattern.compile("(nats|tls)://(\\S+@)?(\\[[^\\s\\]]+]|[\\w.-]+)(:\\d{1,5})?(/[^\\s@]*)?");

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
        Options options = null;
        try {
            options = options(name, problems);
            return Nats.connect(options);
        } catch (EndpointException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            Exception mismatch = options == null ? null : Dialer.mismatchOf(options);
            String reason = mismatch == null ? ServerUrls.readable(e.toString()) : mismatch.getMessage();
            throw new EndpointException("cannot connect to " + flag + ": " + reason);
        }
    }

    private Options options(String name, Consumer<String> problems) {
        Options.Builder options = Options.builder()
                .servers(urls.stream().map(ServerUrls::forClient).toArray(String[]::new))
                .ignoreDiscoveredServers()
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
        return Dialer.prepare(options.build(), NameCheck.on("")).build();
    }

    private void authenticate(Options.Builder options) {
        CredentialsFile creds = read("creds", CredentialsFile::parse);
        String seed = read("nkey", CredentialsFile::seedIn);
        if (creds != null) {
            options.authHandler(Nats.staticCredentials(
                    creds.jwt().toCharArray(), creds.seed().toCharArray()));
        } else if (seed != null) {
            options.authHandler(Nats.staticCredentials(null, seed.toCharArray()));
        }
    }

    private void encrypt(Options.Builder options) {
        if (urls.stream().anyMatch(url -> url.startsWith("tls:"))
                || flags.keySet().stream().anyMatch(name -> name.startsWith(flag + "-tls"))) {
            var own = PemSslStoreDetails.forCertificates(contentOf("tlscert")).withPrivateKey(contentOf("tlskey"));
            var authorities = PemSslStoreDetails.forCertificates(contentOf("tlsca"));
            options.sslContext(
                    SslBundle.of(new PemSslStoreBundle(own, authorities)).createSslContext());
        }
        if (option("tlsfirst") != null) {
            options.tlsFirst();
        }
    }

    private @Nullable String contentOf(String option) {
        return read(option, Function.identity());
    }

    private <T> @Nullable T read(String option, Function<String, T> parser) {
        String file = option(option);
        try {
            return file == null ? null : parser.apply(CredentialsFile.textOf(NativeText.path(file)));
        } catch (IOException e) {
            throw new EndpointException(flag + '-' + option + ' ' + file + " cannot be read: " + e);
        } catch (IllegalArgumentException e) {
            throw new EndpointException(flag + '-' + option + ' ' + file + ' ' + e.getMessage());
        }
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
            errorOccurred(connection, ServerUrls.readable(exception.toString()));
        }
    }
}
