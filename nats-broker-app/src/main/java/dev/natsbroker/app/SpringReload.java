package dev.natsbroker.app;

import dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.conf.ConfigSources;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/**
 * Keeps a running server in step with its Spring properties and SSL bundles. The server runs one reload or renewal at a time, which guards
 * the fields.
 */
final class SpringReload implements BaseOptions {
    private final String[] arguments;
    private final ServerProcess server;
    private final SpringLog log;
    private final SpringProperties atStart;
    /** The bundles in force, for the health and the meters. */
    private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();

    private volatile SpringProperties inForce;
    /** Spring Boot watches files only for a context, and a reload may name other files: so each set of properties has its own. */
    private @Nullable AnnotationConfigApplicationContext watching;

    SpringReload(String[] arguments, SpringProperties atStart, ServerProcess server, SpringLog log) {
        this.arguments = arguments;
        this.server = server;
        this.log = log;
        this.atStart = atStart;
        this.inForce = atStart;
        watchBundles(atStart);
    }

    SslBundles bundles() {
        return bundles;
    }

    @Override
    public boolean hasChanged() {
        try {
            return !SpringProperties.read(arguments).changedSince(inForce).isEmpty();
        } catch (UnusableOptionsException e) {
            return true; // the reload reports the error
        }
    }

    @Override
    public void reread(BiConsumer<BrokerOptions, ConfigSources> reload) {
        SpringProperties read = SpringProperties.read(arguments);
        NatsBrokerOptionsMapper.Result bound = SpringOptions.of(read.environment());
        reload.accept(bound.options(), bound.sources().and(read.filesSince(inForce)));
        inForce = read;
        log.applyLevels(read);
        watchBundles(read);
        for (String name : read.changedSince(atStart)) {
            CommonProperties.warningAbout(name, false).ifPresentOrElse(log::warn, () -> warnIfDeferred(name));
        }
    }

    private void warnIfDeferred(String name) {
        if (CommonProperties.isOfContext(name) || CommonProperties.isOfLogOutput(name)) {
            log.warn("The change of " + name + " is not in effect yet: restart the server to apply it");
        }
    }

    private void watchBundles(SpringProperties properties) {
        AnnotationConfigApplicationContext earlier = watching;
        watching = null;
        if (!properties
                .names(name -> CommonProperties.plain(name).startsWith("spring.ssl.bundle."))
                .isEmpty()) {
            try {
                watching = watch(properties);
            } catch (RuntimeException e) {
                log.warn("Renewed SSL bundles take effect only on a reload: " + Failures.explain(e));
            }
        }
        if (earlier != null) {
            // Not on this thread: the watcher may be waiting for this reload to end.
            Thread closer = new Thread(earlier::close, "ssl-bundle-watcher-stop");
            closer.setDaemon(true);
            closer.start();
        }
    }

    private AnnotationConfigApplicationContext watch(SpringProperties properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.setEnvironment(properties.environment());
        context.register(SslAutoConfiguration.class);
        context.refresh();
        SslBundles watched = context.getBean(SslBundles.class);
        for (String name : watched.getBundleNames()) {
            watched.addBundleUpdateHandler(name, renewed -> renew(name));
            show(name, watched.getBundle(name));
        }
        return context;
    }

    /** Changes only the keys: other edits of the files may be unfinished, and wait for a reload. */
    private void renew(String name) {
        server.betweenReloads(broker -> {
            try {
                SslBundle renewed = NatsBrokerOptionsMapper.bundle(inForce.environment(), name);
                broker.reloadFrom(() ->
                        NatsBrokerOptionsMapper.withBundle(broker.options(), inForce.environment(), name, renewed));
                show(name, renewed);
                log.info("Reloaded the SSL bundle \"" + name + "\"");
            } catch (RuntimeException e) {
                log.error("Failed to reload the SSL bundle \"" + name + "\", the old certificates stay: "
                        + Failures.explain(e));
            }
        });
    }

    private void show(String name, SslBundle bundle) {
        if (bundles.getBundleNames().contains(name)) {
            bundles.updateBundle(name, bundle);
        } else {
            bundles.registerBundle(name, bundle);
            bundles.addBundleUpdateHandler(name, renewed -> {}); // or Spring warns that nothing uses the update
        }
    }
}
