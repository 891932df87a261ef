package dev.natsbroker.broker.server.accounts;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.config.MappingOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/** The mappings by which the JetStream of a domain is reached. */
public final class DomainMappings {
    private static final String API = "$JS.API.";
    private static final List<String> OF_API =
            List.of("INFO", "STREAM.>", "CONSUMER.>", "DIRECT.>", "META.>", "SERVER.>", "ACCOUNT.>");
    private static final List<String> OF_BROKER = List.of("REDRIVE.>", "STREAM.SILENCE.>", "CONSUMER.SILENCE.>");
    private static final List<String> OF_BUCKETS = List.of("$KV.>", "$OBJ.>");

    private DomainMappings() {}

    /** The mappings that an account has besides those that it is configured with. */
    public static List<MappingOptions> of(BrokerOptions options, String account) {
        JetStreamOptions jetStream = options.jetStream();
        List<MappingOptions> mappings = new ArrayList<>();
        String own = jetStream.domain();
        // A server without JetStream forwards the requests to the JetStream servers of its cluster; a leaf node leaves
        // the prefix to its hub.
        if (own != null
                && (jetStream.enabled()
                        || options.cluster().enabled()
                                && options.leafNodes().remotes().isEmpty())) {
            forEachSubject(own, (prefixed, plain) -> mappings.add(MappingOptions.of(prefixed, plain)));
        }
        String other = defaultOf(options, account);
        if (!other.isEmpty()) {
            forEachSubject(other, (prefixed, plain) -> mappings.add(MappingOptions.of(plain, prefixed)));
        }
        return mappings;
    }

    /** The domains whose API is the same to an account as that without a domain. */
    static List<String> domainsOf(BrokerOptions options, String account) {
        String own = Objects.requireNonNullElse(options.jetStream().domain(), "");
        return Stream.of(own, defaultOf(options, account))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static String defaultOf(BrokerOptions options, String account) {
        return options.jetStreamOf(account) == null
                ? options.jetStream().defaultDomains().getOrDefault(account, "")
                : "";
    }

    private static void forEachSubject(String domain, BiConsumer<String, String> prefixedAndPlain) {
        String prefix = "$JS." + domain + ".API.";
        OF_API.forEach(subject -> prefixedAndPlain.accept(prefix + subject, API + subject));
        OF_BUCKETS.forEach(subject -> prefixedAndPlain.accept(prefix + subject, subject));
        OF_BROKER.forEach(
                subject -> prefixedAndPlain.accept("$BROKER." + domain + ".API." + subject, "$BROKER.API." + subject));
    }
}
