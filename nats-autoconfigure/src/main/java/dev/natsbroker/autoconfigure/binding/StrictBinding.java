package dev.natsbroker.autoconfigure.binding;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.core.annotation.Order;

/**
 * Adds the checks of this package to the binding of this module's properties, and leaves all other properties alone. For the
 * auto-configurations; applications have no use for it.
 */
@Order(0) // before an advisor that takes a binding over, which then has these checks in its handler
public final class StrictBinding implements ConfigurationPropertiesBindHandlerAdvisor {
    /** Creates the advisor, which has no state. */
    public StrictBinding() {}

    @Override
    public BindHandler apply(BindHandler parent) {
        return new StrictBindHandler(parent);
    }
}
