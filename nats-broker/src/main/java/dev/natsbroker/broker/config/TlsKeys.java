package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys of a {@code tls} block. */
final class TlsKeys {

    static final OptionBlock BLOCK = new OptionBlock("tls").failingFast().unknownKeys(entry -> {
        throw entry.unexpected("error parsing tls config, unknown field {key}");
    });

    private static final String PAIR = "error parsing X509 certificate/key pair";
    private static final String NO_CERTIFICATES = "error parsing certificates config: it cannot be {type}";
    private static final OptionType<Path> FILE = OptionType.PATH.inFile(TlsKeys::file);
    private static final OptionType<Boolean> FLAG = OptionType.BOOLEAN.inFile(TlsKeys::flag);

    static final Option<@Nullable Path> CERT_FILE = BLOCK.optional(FILE, "cert_file")
            .reloadsSilently()
            .doc("certificate chain, PEM; read again on each reload");
    static final Option<@Nullable Path> KEY_FILE =
            BLOCK.optional(FILE, "key_file").reloadsSilently().doc("private key, PEM");
    static final Option<@Nullable Path> CA_FILE = BLOCK.optional(FILE, "ca_file")
            .reloadsSilently()
            .doc("CA certificates for verifying peers, PEM", "the system's");
    static final Option<List<TlsCertificate>> CERTS = BLOCK.option(
                    OptionType.custom(List.class, TlsKeys::certificates),
                    List.<TlsCertificate>of(),
                    "certs",
                    "certificates")
            .reloadsSilently()
            .doc("list of `{ cert_file, key_file }`, instead of a single certificate");
    static final Option<@Nullable TlsKeyMaterial> KEY_MATERIAL = BLOCK.optional(
                    OptionType.<TlsKeyMaterial>structure(), "bundle")
            .withoutKey()
            .reloadsSilently()
            .doc("name of a Spring SSL bundle with the key and the trusted certificates, instead of files");
    static final Option<Boolean> VERIFY = BLOCK.option(FLAG, false, "verify")
            .readBy(TlsKeys::verify)
            .reloadsSilently()
            .doc("whether to require a client certificate; `optional` verifies one only if the client presents it");
    static final Option<Boolean> VERIFY_OPTIONAL = BLOCK.option(FLAG, false, "verify_optional")
            .withoutKey()
            .reloadsSilently()
            .doc("whether to verify a client certificate only if there is one; the same as `verify: optional`");
    static final Option<Boolean> VERIFY_AND_MAP = BLOCK.option(FLAG, false, "verify_and_map")
            .fixed("TLSMap")
            .doc("whether to require a client certificate, and map it to a user");
    static final Option<Boolean> INSECURE =
            BLOCK.option(FLAG, false, "insecure").reloadsSilently().doc("whether to skip certificate verification");
    static final Option<List<String>> CIPHER_SUITES = BLOCK.option(
                    names("cipher", TlsNames.CIPHER_SUITES), List.of(), "cipher_suites")
            .reloadsSilently()
            .doc("cipher suites in order of preference, from `nats-server --help_tls`", "the bundle's or the JDK's");
    static final Option<Boolean> ALLOW_INSECURE_SUITES = BLOCK.option(FLAG, false, "allow_insecure_cipher_suites")
            .reloadsSilently()
            .doc("whether to allow weak cipher suites");
    static final Option<List<String>> CURVES = BLOCK.option(
                    names("curve preference", TlsNames.CURVES), List.of(), "curve_preferences")
            .reloadsSilently()
            .doc("key exchange groups in order of preference, from `nats-server --help_tls`", "the JDK's");
    static final Option<TlsVersion> MIN_VERSION = BLOCK.option(
                    OptionType.custom(String.class, TlsKeys::minVersion), TlsVersion.TLS_1_2, "min_version")
            .reloadsSilently()
            .doc("minimum protocol version, `\"1.2\"` or `\"1.3\"`", "`\"1.2\"`");
    static final Option<Duration> TIMEOUT = BLOCK.option(OptionType.TIMEOUT, Duration.ofSeconds(2), "timeout")
            .zeroIsDefault()
            .reloadsSilently()
            .doc("handshake timeout");
    static final Option<HandshakeFirst> HANDSHAKE_FIRST = BLOCK.option(
                    OptionType.custom(String.class, TlsKeys::handshakeFirst),
                    HandshakeFirst.OFF,
                    "handshake_first",
                    "first",
                    "immediate")
            .reloadsSilently()
            .doc(
                    "whether to perform the handshake before INFO: `true`, `auto` (send INFO first if the client is silent for 50 ms), or a duration for that fallback",
                    "`false`");
    static final Option<Long> RATE_LIMIT = BLOCK.option(
                    OptionType.LONG.inFile(TlsKeys::rateLimit), 0L, "connection_rate_limit")
            .fixed("TLSRateLimit")
            .doc("maximum handshakes per second", "no limit");
    static final Option<Set<String>> PINNED_CERTS = BLOCK.option(
                    OptionType.custom(List.class, TlsKeys::pinnedCerts), Set.<String>of(), "pinned_certs")
            .reloadsSilently()
            .doc(
                    "hex SHA-256 fingerprints of accepted client keys (SubjectPublicKeyInfo); a reload closes connections whose key is no longer listed",
                    "any");
    static final Option<@Nullable OcspPeerOptions> OCSP_PEER = BLOCK.optional(
                    OptionType.custom(Map.class, OcspPeerKeys::read).withFields(OcspPeerKeys.BLOCK), "ocsp_peer")
            .reloadsSilently()
            .doc("[check client certificates for revocation](security.md#ocsp-peer-verification): `true` or a block");
    static final Option<Boolean> CHECK_KNOWN_URLS = BLOCK.option(FLAG, false, "verify_cert_and_check_known_urls")
            .reloadsSilently()
            .doc(
                    "whether routes or gateways accept only servers with a [certificate for a host](security.md#known-urls) among their configured URLs");
    static final Option<StaplingMode> STAPLING =
            BLOCK.derived(StaplingMode.OFF, "stapling").reloadsSilently();
    static final Option<Duration> STAPLING_CLOCK_SKEW =
            BLOCK.derived(StaplingKeys.DEFAULT_CLOCK_SKEW, "stapling_clockskew").reloadsSilently();

    static {
        BLOCK.unsupported(
                "Windows certificate stores are not implemented; use PEM files",
                "cert_store",
                "cert_match_by",
                "cert_match",
                "ca_certs_match",
                "cert_match_skip_invalid");
    }

    private TlsKeys() {}

    static TlsOptions forClients(ConfigEntry block) {
        return read(block, false);
    }

    static TlsOptions forLeafNodes(ConfigEntry block) {
        return read(block, false);
    }

    /** Reads the block of a listener for routes or gateways, which must all present a certificate. */
    static TlsOptions forServers(ConfigEntry block) {
        return read(block, true);
    }

    /** Reads the block of an outbound connection. */
    static TlsOptions forRemotes(ConfigEntry block) {
        TlsOptions tls = read(block, false);
        if (tls.ocspPeer() != null) {
            throw block.error(
                    "\"ocsp_peer\" is not supported here by this version: only inbound connections are checked; remove it");
        }
        return tls;
    }

    private static TlsOptions read(ConfigEntry block, boolean isForServers) {
        OptionValues values = BLOCK.read(block);
        if (values.get(CHECK_KNOWN_URLS) && !isForServers) {
            throw Objects.requireNonNull(BLOCK.written(block, CHECK_KNOWN_URLS))
                    .error("verify_cert_and_check_known_urls not supported in this context");
        }
        if (isForServers && values.get(VERIFY_OPTIONAL)) {
            ConfigValue written = Objects.requireNonNull(BLOCK.written(block, VERIFY));
            block.problems().withoutEffect("verify", written, "routes and gateways must always present a certificate");
            values.unset(VERIFY_OPTIONAL);
        }
        boolean verify = isForServers || values.get(VERIFY) || values.get(VERIFY_AND_MAP);
        TlsOptions tls = block.valid(new TlsOptions.Builder(values).verify(verify)::build);
        if (!tls.certs().isEmpty() && tls.certFile() != null) {
            throw block.error("error parsing tls config, cannot combine 'cert_file' option with 'certs' option");
        }
        List<String> insecure = tls.cipherSuites().stream()
                .filter(TlsNames.INSECURE_CIPHER_SUITES::contains)
                .toList();
        if (!insecure.isEmpty() && !tls.allowInsecureCipherSuites()) {
            throw block.error("insecure cipher suites configured without 'allow_insecure_cipher_suites' option set: "
                    + String.join(", ", insecure));
        }
        requireFiles(block, tls);
        return tls;
    }

    private static void requireFiles(ConfigEntry block, TlsOptions tls) {
        if ((tls.certFile() == null) != (tls.keyFile() == null)) {
            throw block.error(
                    "missing '" + (tls.certFile() == null ? "cert_file" : "key_file") + "' in TLS configuration");
        }
        requireReadable(block, PAIR + ": ", tls.certFile());
        requireReadable(block, PAIR + ": ", tls.keyFile());
        for (int i = 0; i < tls.certs().size(); i++) {
            String prefix = PAIR + " " + (i + 1) + "/" + tls.certs().size() + ": ";
            requireReadable(block, prefix, tls.certs().get(i).certFile());
            requireReadable(block, prefix, tls.certs().get(i).keyFile());
        }
        requireReadable(block, "", tls.caFile());
    }

    private static void requireReadable(ConfigEntry block, String prefix, @Nullable Path file) {
        try {
            if (file != null) {
                block.context().files().read(file.toString());
            }
        } catch (ConfigException e) {
            throw block.error(prefix + e.getMessage());
        }
    }

    private static @Nullable Path file(ConfigEntry entry) {
        entry.expect(entry.value().stringOrNull(), "error parsing tls config, expected '{name}' to be filename");
        return entry.path();
    }

    private static boolean flag(ConfigEntry entry) {
        return entry.expect(
                entry.value().booleanOrNull(), "error parsing tls config, expected '{name}' to be a boolean");
    }

    private static void verify(ConfigEntry entry) {
        if ("optional".equalsIgnoreCase(entry.value().stringOrNull())) {
            entry.values().set(VERIFY_OPTIONAL, true);
        } else {
            String problem = "error parsing tls config, expected '{name}' to be a boolean or 'optional'";
            entry.values().set(VERIFY, entry.expect(entry.value().booleanOrNull(), problem));
        }
    }

    private static long rateLimit(ConfigEntry entry) {
        return entry.expect(entry.value().integerOrNull(), "error parsing tls config, '{name}' wrong type");
    }

    private static OptionType<List<String>> names(String kind, Set<String> known) {
        return OptionType.STRINGS.inFile(entry -> {
            if (entry.value().array().isEmpty()) {
                throw entry.unexpected("error parsing tls config, '{name}' cannot be empty");
            }
            for (ConfigValue element : entry.value().array()) {
                if (!known.contains(element.string())) {
                    throw element.error("unrecognized " + kind + " " + element.string());
                }
            }
            return entry.strings();
        });
    }

    private static TlsVersion minVersion(ConfigEntry entry) {
        String text =
                entry.expect(entry.value().stringOrNull(), "error parsing tls config: '{name}' wrong type: {value}");
        return switch (text) {
            case "1.2" -> TlsVersion.TLS_1_2;
            case "1.3" -> TlsVersion.TLS_1_3;
            case "1.0", "1.1" -> throw entry.error("error parsing tls config: unsupported TLS version: TLS " + text);
            default -> throw entry.error("error parsing tls config: unknown version: " + text);
        };
    }

    private static HandshakeFirst handshakeFirst(ConfigEntry entry) {
        Boolean flag = entry.value().booleanOrNull();
        String text = flag == null
                ? entry.expect(entry.value().stringOrNull(), "field {key} should be a boolean or a string, got {type}")
                : flag.toString();
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "on" -> HandshakeFirst.ON;
            case "false", "off" -> HandshakeFirst.OFF;
            case "auto", "auto_fallback" -> HandshakeFirst.auto(HandshakeFirst.DEFAULT_FALLBACK);
            default -> handshakeFallback(entry, text);
        };
    }

    private static HandshakeFirst handshakeFallback(ConfigEntry entry, String text) {
        try {
            Duration fallback = GoFormat.parseDuration(text);
            return fallback.isZero() || fallback.isNegative() ? HandshakeFirst.ON : HandshakeFirst.auto(fallback);
        } catch (IllegalArgumentException e) {
            throw entry.error(
                    "field " + GoFormat.quote(entry.key()) + "'s value " + GoFormat.quote(text) + " is invalid");
        }
    }

    private static Set<String> pinnedCerts(ConfigEntry entry) {
        String form = "hex-encoded sha256 of DER encoded SubjectPublicKeyInfo";
        Set<String> hashes = new LinkedHashSet<>();
        for (ConfigValue element : entry.array("error parsing tls config, expected '{name}' to be a list of " + form)) {
            String hash = element.string().toLowerCase(Locale.ROOT);
            if (!hash.matches("[a-f0-9]{64}")) {
                throw element.error(
                        "error parsing tls config, 'pinned_certs' key " + hash + " does not look like " + form);
            }
            hashes.add(hash);
        }
        return hashes;
    }

    private static List<TlsCertificate> certificates(ConfigEntry list) {
        return list.array(NO_CERTIFICATES).stream()
                .map(element -> certificate(list.at(element)))
                .toList();
    }

    private static TlsCertificate certificate(ConfigEntry element) {
        Path certFile = null;
        Path keyFile = null;
        ConfigEntry last = element;
        for (Map.Entry<String, ConfigValue> field : element.map(NO_CERTIFICATES).entrySet()) {
            last = element.at(field.getValue());
            last.expect(last.value().stringOrNull(), NO_CERTIFICATES);
            switch (field.getKey()) {
                case "cert_file" -> certFile = last.path();
                case "key_file" -> keyFile = last.path();
                default ->
                    throw last.error("error parsing tls certs config, unknown field " + GoFormat.quote(field.getKey()));
            }
        }
        String problem = "error parsing certificates config: both 'cert_file' and 'cert_key' options are required";
        return new TlsCertificate(last.expect(certFile, problem), last.expect(keyFile, problem));
    }

    /** Reads the top-level {@code ocsp_cache}. The note also appears for {@code false}, because that does not disable the cache. */
    static void ignoreOcspCache(ConfigEntry entry) {
        if (entry.value().booleanOrNull() == null && !UnsupportedParts.isOff(entry.value())) {
            entry.map("{name} must be a boolean or a map, not {type}");
        }
        entry.problems()
                .note(entry.value(), "\"ocsp_cache\" has no effect: responses are always cached, in memory only");
    }
}
