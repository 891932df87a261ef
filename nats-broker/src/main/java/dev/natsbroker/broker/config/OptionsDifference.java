package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.option.OptionChanges;
import java.util.List;
import org.apiguardian.api.API;

/**
 * The differences between the running options and those read for a reload.
 *
 * <p>Names and messages match nats-server's log. A change to an option that is not reloadable rejects the whole reload.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class OptionsDifference {
    private final List<String> reloaded;
    private final List<String> refused;

    OptionsDifference(List<String> reloaded, List<String> refused) {
        this.reloaded = List.copyOf(reloaded);
        this.refused = List.copyOf(refused);
    }

    /** Compares the running options with new ones. A new port of -1 (random) keeps the one in use. */
    public static OptionsDifference between(BrokerOptions running, BrokerOptions wanted) {
        return new OptionsComparison(running, wanted).compare();
    }

    /** The reloadable changes, such as {@code max_payload = 2048}, in nats-server's order; logged after "Reloaded: ". */
    public List<String> reloaded() {
        return reloaded;
    }

    /** The changes that prevent the reload, one message per option; empty if the reload can be applied. */
    public List<String> refused() {
        return refused;
    }

    /**
     * The names of the options that prevent the reload, without their values.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public List<String> refusedOptions() {
        return refused.stream().map(OptionChanges::optionOf).toList();
    }

    /**
     * Rejects the reload if an option that is not reloadable has changed.
     *
     * @throws ConfigException for the first such option
     */
    public void requireReloadable() {
        if (!refused.isEmpty()) {
            throw new ConfigException(refused.get(0));
        }
    }
}
