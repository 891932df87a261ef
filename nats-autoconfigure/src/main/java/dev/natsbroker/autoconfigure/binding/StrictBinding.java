package dev.natsbroker.autoconfigure.binding;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.core.annotation.Order;

/**
 * Applies the checks of this package when this module's properties are bound. Other properties are not affected. Used by the
 * auto-configurations; not intended for applications.
 */
@Order(0) // before any advisor that takes over a binding, so that its handler includes these checks
public final class StrictBinding implements ConfigurationPropertiesBindHandlerAdvisor {
    /** Creates the stateless advisor. */
    public StrictBinding() {}

    @Override
    public BindHandler apply(BindHandler parent) {
        return new StrictBindHandler(parent);
    }
}
