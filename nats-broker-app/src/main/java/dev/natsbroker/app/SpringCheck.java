package dev.natsbroker.app;

import dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LoadedConfig;

/** Checks the Spring properties as {@link SpringHost#runWithBroker} does, without a broker and without opening a log file. */
final class SpringCheck {
    private final SpringProperties properties;
    private final NatsBrokerOptionsMapper.Result bound;
    private final OptionsSource source;
    private final Console console;

    /** @throws UnusableOptionsException if a property cannot be read */
    SpringCheck(String[] arguments, OptionsSource source, Console console) {
        this.properties = SpringProperties.read(arguments);
        this.bound = SpringOptions.of(properties.environment());
        this.source = source;
        this.console = console;
    }

    /** The options that apply where neither flags nor file set a value. */
    BrokerOptions options() {
        return bound.options();
    }

    /** @throws UnusableOptionsException if a property would prevent a start beside that file and the flags */
    void check(LoadedConfig loaded) {
        SpringOptions.requireKnownVariables(bound, bound.sources().and(loaded.sources()));
        ContextSettings settings =
                new ContextSettings(properties, loaded.options().monitor());
        settings.requireMonitoringPort();
        settings.warnings().forEach(console::complain);
        if (!properties.names(CommonProperties::isOfContext).isEmpty()) {
            new SpringHost(new ServerProcess(source, console, System::exit)).tryContext(settings);
        }
    }
}
