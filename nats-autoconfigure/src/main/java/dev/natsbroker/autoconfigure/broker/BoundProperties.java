package dev.natsbroker.autoconfigure.broker;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;

/**
 * All properties of the broker, from one binding.
 *
 * @param sources the property sources, with the names and short forms of {@code nats.conf} translated
 * @param binder reads these sources
 */
record BoundProperties(
        NatsBrokerProperties properties,
        AdditionalProperties additional,
        List<ConfigurationPropertySource> sources,
        Binder binder) {
    private static final Logger LOGGER = LoggerFactory.getLogger(NatsBrokerOptionsMapper.class);
    private static final List<String> OF_THE_PROCESS = List.of(
            "pid-file",
            "ports-file-dir",
            "log.file",
            "log.time",
            "log.time-utc",
            "log.size-limit",
            "log.max-files",
            "log.syslog",
            "log.remote-syslog");

    /** @param handler checks the properties; it treats both records as one binding, so a name is unknown only if neither has it */
    static BoundProperties bind(
            Iterable<ConfigurationPropertySource> written, PlaceholdersResolver placeholders, BindHandler handler) {
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        written.forEach(source -> sources.add(TranslatedSource.of(source, placeholders)));
        Binder binder = new Binder(sources, placeholders, ValueForms.converters());
        BindHandler whole = new ValueForms(handler, placeholders);
        BindHandler firstPart = new AbstractBindHandler(whole) {
            @Override
            public void onFinish(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
                    throws Exception {
                if (context.getDepth() > 0) {
                    super.onFinish(name, target, context, result);
                }
            }
        };
        BindHandler secondPart = new AbstractBindHandler(whole) {
            /**
             * A user without a name or NKey leaves a gap in the lists of this record. The mapping of the main record rejects it with a clearer
             * message.
             */
            @Override
            public @Nullable Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
                    throws Exception {
                boolean isOfUsers = target.getType().asCollection().resolveGeneric() == AdditionalProperties.User.class;
                return isOfUsers && error instanceof UnboundConfigurationPropertiesException
                        ? null
                        : super.onFailure(name, target, context, error);
            }
        };
        return new BoundProperties(
                binder.bindOrCreate(WrittenName.ROOT, Bindable.of(NatsBrokerProperties.class), firstPart),
                binder.bindOrCreate(WrittenName.ROOT, Bindable.of(AdditionalProperties.class), secondPart),
                List.copyOf(sources),
                binder);
    }

    /** @param property a name without the prefix */
    boolean isSet(String property) {
        ConfigurationPropertyName name = WrittenName.ROOT.append(property);
        return sources.stream().anyMatch(source -> source.getConfigurationProperty(name) != null);
    }

    /** Warns of properties that have no effect on a broker in an application, which manages its own log and process. */
    void warnOfProcessProperties() {
        OF_THE_PROCESS.stream()
                .filter(this::isSet)
                .forEach(property -> LOGGER.warn(
                        "{}.{} has no effect in an application, only in the server process; use logging.* or spring.pid.file",
                        NatsBrokerProperties.PREFIX,
                        property));
    }
}
