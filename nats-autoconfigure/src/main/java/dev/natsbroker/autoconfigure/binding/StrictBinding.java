package dev.natsbroker.autoconfigure.binding;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindHandler;

/**
 * Adds the checks of this package to the binding of this module's properties, and leaves all other properties alone. For the
 * auto-configurations; applications have no use for it.
 */
public final class StrictBinding implements ConfigurationPropertiesBindHandlerAdvisor {
    /** Creates the advisor, which has no state. */
    public StrictBinding() {}

    @Override
    public BindHandler apply(BindHandler parent) {
        return new StrictBindHandler(parent);
    }
}
