package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Applies a reloaded SSL bundle to all listeners and leaf node remotes that use it, in a single reload of the broker. Immutable. */
final class BundleReload {
    private final NatsBrokerProperties properties;
    private final AdditionalProperties additional;
    private final String bundle;
    private final TlsKeyMaterial keys;

    private BundleReload(
            NatsBrokerProperties properties, AdditionalProperties additional, String bundle, SslBundle reloaded) {
        this.properties = properties;
        this.additional = additional;
        this.bundle = bundle;
        this.keys = TlsMapping.keyMaterial(reloaded);
    }

    static void watch(
            NatsBrokerProperties properties,
            AdditionalProperties additional,
            BrokerOptions options,
            Supplier<SslBundles> bundles,
            NatsBrokerLifecycle lifecycle) {
        Stream<Optional<String>> ofPorts = Stream.of(
                bundleOf(properties.tls(), options.tls()),
                bundleOf(properties.websocket().tls(), options.webSocket().tls()),
                bundleOf(additional.mqtt().tls(), options.mqtt().tls()),
                bundleOf(additional.console().tls(), options.console().tls()),
                bundleOf(properties.cluster().tls(), options.cluster().tls()),
                bundleOf(properties.gateway().tls(), options.gateway().tls()),
                bundleOf(properties.leafNodes().tls(), options.leafNodes().tls()));
        Stream<Optional<String>> ofRemotes =
                options.leafNodes().remotes().stream().map(remote -> bundleOf(tlsOf(properties, remote), remote.tls()));
        Stream.concat(ofPorts, ofRemotes)
                .flatMap(Optional::stream)
                .distinct()
                .forEach(name -> bundles.get()
                        .addBundleUpdateHandler(
                                name,
                                reloaded -> lifecycle.useKeys(running ->
                                        new BundleReload(properties, additional, name, reloaded).applyTo(running))));
    }

    /** Also empty if the configuration file or a customizer has replaced the bundle with files. */
    private static Optional<String> bundleOf(NatsBrokerProperties.@Nullable Tls properties, @Nullable TlsOptions used) {
        return properties == null || used == null || used.keyMaterial() == null
                ? Optional.empty()
                : Optional.ofNullable(NatsBrokerOptionsMapper.textOrNull(properties.bundle()));
    }

    /** Does not match by list index, since remotes may be disabled, or added by a customizer. */
    private static NatsBrokerProperties.@Nullable Tls tlsOf(
            NatsBrokerProperties properties, LeafRemoteOptions options) {
        for (LeafNodesProperties.Remote remote : properties.leafNodes().remotes()) {
            if (!remote.disabled()
                    && ServersMapping.urlsOf(remote).equals(options.urls())
                    && Objects.equals(NatsBrokerOptionsMapper.textOrNull(remote.account()), options.account())
                    && Objects.equals(remote.credentials(), options.credentials())
                    && Objects.equals(NatsBrokerOptionsMapper.textOrNull(remote.nkey()), options.seed())) {
                return remote.tls();
            }
        }
        return null;
    }

    private BrokerOptions applyTo(BrokerOptions options) {
        List<LeafRemoteOptions> remotes = options.leafNodes().remotes().stream()
                .map(remote -> remote.withTls(renewed(tlsOf(properties, remote), remote.tls())))
                .toList();
        return options.toBuilder()
                .tls(renewed(properties.tls(), options.tls()))
                .webSocket(port -> port.tls(renewed(
                        properties.websocket().tls(), options.webSocket().tls())))
                .mqtt(port ->
                        port.tls(renewed(additional.mqtt().tls(), options.mqtt().tls())))
                .console(port -> port.tls(
                        renewed(additional.console().tls(), options.console().tls())))
                .cluster(port -> port.tls(
                        renewed(properties.cluster().tls(), options.cluster().tls())))
                .gateway(port -> port.tls(
                        renewed(properties.gateway().tls(), options.gateway().tls())))
                .leafNodes(port -> port.tls(renewed(
                                properties.leafNodes().tls(),
                                options.leafNodes().tls()))
                        .remotes(remotes))
                .build();
    }

    private @Nullable TlsOptions renewed(NatsBrokerProperties.@Nullable Tls block, @Nullable TlsOptions used) {
        return used != null && bundleOf(block, used).equals(Optional.of(bundle))
                ? used.toBuilder().keyMaterial(keys).build()
                : used;
    }
}
