package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.OptionProperties.textOrNull;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.GatewayKeys;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.LeafNodeKeys;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.option.Declaration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Applies a reloaded SSL bundle to all listeners and remotes that use it, in a single reload of the broker. Immutable. */
final class BundleReload {
    private final OptionProperties properties;
    private final String bundle;
    private final TlsKeyMaterial keys;

    BundleReload(OptionProperties properties, String bundle, SslBundle reloaded) {
        this.properties = properties;
        this.bundle = bundle;
        this.keys = TlsMapping.keyMaterial(reloaded);
    }

    static void watch(
            OptionProperties properties,
            BrokerOptions options,
            Supplier<SslBundles> bundles,
            NatsBrokerLifecycle lifecycle) {
        Stream<Optional<String>> ofPorts =
                Declarations.tlsOfPorts().stream().map(port -> bundleOf(tlsOf(properties, port), options.get(port)));
        Stream<Optional<String>> ofRemotes =
                options.leafNodes().remotes().stream().map(remote -> bundleOf(tlsOf(properties, remote), remote.tls()));
        Stream<Optional<String>> ofGateways =
                options.gateway().remotes().stream().map(remote -> bundleOf(tlsOf(properties, remote), remote.tls()));
        for (String name : Stream.concat(ofPorts, Stream.concat(ofRemotes, ofGateways))
                .flatMap(Optional::stream)
                .distinct()
                .toList()) {
            bundles.get()
                    .addBundleUpdateHandler(
                            name,
                            reloaded -> lifecycle.useKeys(
                                    running -> new BundleReload(properties, name, reloaded).applyTo(running)));
        }
    }

    private static NatsBrokerProperties.@Nullable Tls tlsOf(OptionProperties properties, Declaration<?> port) {
        return (NatsBrokerProperties.Tls) properties.get(Objects.requireNonNull(port.property()));
    }

    /** Also empty if the configuration file or a customizer has replaced the bundle with files. */
    private static Optional<String> bundleOf(NatsBrokerProperties.@Nullable Tls properties, @Nullable TlsOptions used) {
        return properties == null || used == null || used.keyMaterial() == null
                ? Optional.empty()
                : Optional.ofNullable(textOrNull(properties.bundle()));
    }

    /** Does not match by list index, since remotes may be disabled, or added by a customizer. */
    private static NatsBrokerProperties.@Nullable Tls tlsOf(OptionProperties properties, LeafRemoteOptions options) {
        for (LeafNodesProperties.Remote remote :
                properties.released().leafNodes().remotes()) {
            if (!remote.disabled()
                    && ServersMapping.urlsOf(remote).equals(options.urls())
                    && Objects.equals(textOrNull(remote.account()), options.account())
                    && Objects.equals(remote.credentials(), options.credentials())
                    && Objects.equals(textOrNull(remote.nkey()), options.seed())) {
                return remote.tls();
            }
        }
        return null;
    }

    private static NatsBrokerProperties.@Nullable Tls tlsOf(
            OptionProperties properties, GatewayOptions.Remote options) {
        for (GatewayProperties.Remote remote : properties.released().gateway().gateways()) {
            if (options.name().equals(remote.name())) {
                return remote.tls();
            }
        }
        return null;
    }

    BrokerOptions applyTo(BrokerOptions options) {
        List<LeafRemoteOptions> remotes = options.leafNodes().remotes().stream()
                .map(remote -> remote.withTls(renewed(tlsOf(properties, remote), remote.tls())))
                .toList();
        List<GatewayOptions.Remote> gateways = options.gateway().remotes().stream()
                .map(remote -> new GatewayOptions.Remote(
                        remote.name(), remote.urls(), renewed(tlsOf(properties, remote), remote.tls())))
                .toList();
        BrokerOptionsBuilder renewed =
                options.toBuilder().set(LeafNodeKeys.REMOTES, remotes).set(GatewayKeys.REMOTES, gateways);
        for (Declaration<@Nullable TlsOptions> port : Declarations.tlsOfPorts()) {
            renewed.set(port, renewed(tlsOf(properties, port), options.get(port)));
        }
        return renewed.build();
    }

    private @Nullable TlsOptions renewed(NatsBrokerProperties.@Nullable Tls block, @Nullable TlsOptions used) {
        return used != null && bundleOf(block, used).equals(Optional.of(bundle))
                ? used.toBuilder().keyMaterial(keys).build()
                : used;
    }
}
