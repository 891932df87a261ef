package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.OptionProperties.problem;

import dev.natsbroker.autoconfigure.binding.StrictBinding;
import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.LoadedConfig;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.config.conf.ConfigSources;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionValues;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.env.Environment;

/**
 * Maps properties to broker options. Immutable.
 *
 * @since 0.1.0
 */
public final class NatsBrokerOptionsMapper {
    private static final Logger LOGGER = LoggerFactory.getLogger(NatsBrokerOptionsMapper.class);

    private final TlsMapping tls;

    /**
     * Creates a mapper.
     *
     * @param sslBundles looks up an SSL bundle by name; throws if there is none
     */
    public NatsBrokerOptionsMapper(Function<String, SslBundle> sslBundles) {
        this.tls = new TlsMapping(sslBundles);
    }

    /**
     * Builds options from the properties of an environment, without an application context. SSL bundles come from {@code spring.ssl.bundle}.
     *
     * @throws org.springframework.boot.context.properties.bind.BindException if a property is unknown, has a wrong type, or would not be read
     *     as it is written
     * @throws IllegalArgumentException if a variable is unknown, or a value is out of range, contradicts another value, or is an empty credential
     * @throws dev.natsbroker.broker.config.conf.ConfigException if the configuration file cannot be read or has errors
     */
    public static BrokerOptions bind(Environment environment) {
        Result result = read(environment);
        result.unknown().requireUsed(result.sources()::variables);
        return result.options();
    }

    /**
     * The options of an environment.
     *
     * @param sources those of the configuration file
     * @param unknown the variables that the caller has to check
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public record Result(BrokerOptions options, ConfigSources sources, UnknownProperties unknown) {}

    /**
     * Like {@link #bind}, for a caller that reads further files.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static Result read(Environment environment) {
        BoundProperties bound = propertiesOf(environment);
        LoadedConfig loaded = new NatsBrokerOptionsMapper(name -> bundle(environment, name))
                .map(
                        bound.values(),
                        bound::isSet,
                        builder -> JetStreamMapping.enableIfConfigured(builder, bound.sources()));
        new EmptyLogins(bound.binder()).check(loaded.options());
        TrustMapping.requireInForce(bound.values(), loaded.options());
        return new Result(loaded.options(), loaded.sources(), bound.unknown());
    }

    /**
     * Returns {@code options} with the keys of {@code renewed} wherever the properties of the environment name that bundle.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static BrokerOptions withBundle(
            BrokerOptions options, Environment environment, String name, SslBundle renewed) {
        return new BundleReload(propertiesOf(environment).values(), name, renewed).applyTo(options);
    }

    private static BoundProperties propertiesOf(Environment environment) {
        BindHandler strict = new StrictBinding()
                .apply(new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
        return BoundProperties.bind(
                ConfigurationPropertySources.get(environment),
                new PropertySourcesPlaceholdersResolver(environment),
                strict);
    }

    /**
     * Reads the files of an SSL bundle.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static SslBundle bundle(Environment environment, String name) {
        SslProperties.Bundles bundles = Binder.get(environment)
                .bind("spring.ssl.bundle", SslProperties.Bundles.class)
                .orElseGet(SslProperties.Bundles::new);
        if (bundles.getPem().containsKey(name)) {
            return PropertiesSslBundle.get(bundles.getPem().get(name));
        }
        if (bundles.getJks().containsKey(name)) {
            return PropertiesSslBundle.get(bundles.getJks().get(name));
        }
        throw new NoSuchSslBundleException(name, "SSL bundle name '" + name + "' cannot be found");
    }

    /**
     * Builds options from these properties. The configuration file that they name takes precedence. Operator mode, auth callout, proxies and
     * OCSP are not included: {@link #bind} reads all properties.
     *
     * @throws IllegalArgumentException if a value is out of range or contradicts another value
     * @throws dev.natsbroker.broker.config.conf.ConfigException if the configuration file cannot be read or has errors
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public BrokerOptions map(NatsBrokerProperties properties) {
        return map(new OptionProperties(properties, Map.of()), property -> false, builder -> {})
                .options();
    }

    /**
     * Builds options from the properties and {@code defaults}, which supplement them. The file takes precedence over both.
     *
     * @param isSet tells a property that is set to its default from one that is not set
     */
    LoadedConfig map(OptionProperties properties, Predicate<String> isSet, Consumer<BrokerOptionsBuilder> defaults) {
        OptionValues values = properties.declaredValues();
        for (Option<String> host : Declarations.hosts()) {
            if (!isSet.test(propertyOf(host)) && host.defaultValue().equals(values.get(host))) {
                values.unset(host);
            }
        }
        SecurityMapping.addTo(values, properties.released());
        JetStreamMapping.addTo(values, properties);
        tls.addTo(values, properties);
        new ServersMapping(tls).addTo(values, properties.released());
        TrustMapping.addTo(values, properties);
        BrokerOptionsBuilder builder = BrokerOptions.builder().overlay(values);
        defaults.accept(builder);
        Path file = properties.released().configFile();
        LoadedConfig loaded =
                file == null ? new LoadedConfig(builder.build(), List.of()) : withFile(file, builder.build());
        requireOneKindOfLogin(loaded.options());
        return loaded;
    }

    private static String propertyOf(Option<?> option) {
        return Objects.requireNonNull(((Declaration<?>) option).property());
    }

    private static LoadedConfig withFile(Path file, BrokerOptions base) {
        LoadedConfig loaded = ConfigLoader.ofProcess(MappingCheck.NONE).load(file.toString(), base);
        loaded.warnings().forEach(LOGGER::warn);
        loaded.notes().forEach(LOGGER::warn);
        return loaded;
    }

    /** The configuration parser checks this too, but here the two kinds of credentials may come from different sources. */
    private static void requireOneKindOfLogin(BrokerOptions options) {
        AuthorizationOptions authorization = options.authorization();
        boolean user = authorization.user() != null;
        boolean token = authorization.token() != null;
        if (user && token) {
            throw problem("authorization.user and authorization.token are both set; keep one of them");
        }
        if ((user || token) && options.allUsers().findAny().isPresent()) {
            String single = user ? "authorization.user" : "authorization.token";
            throw problem(single + " is set together with a list of users; "
                    + "keep one of them, or move the single user into authorization.users");
        }
    }
}
