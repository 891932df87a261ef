package dev.natsbroker.autoconfigure.binding;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;
import org.springframework.util.ResourceUtils;

/**
 * Checks each property before it is bound, because Spring Boot's report of a later failure would print its value, which may be a secret.
 * Confined to the thread of one binding.
 */
final class StrictBindHandler extends AbstractBindHandler {
    private static final String MODULE = "dev.natsbroker.autoconfigure.";

    private final SourceFiles files = new SourceFiles();
    private final UnknownNames unknownNames = new UnknownNames();
    private boolean active;

    StrictBindHandler(BindHandler parent) {
        super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        Class<?> type = target.getType().toClass();
        // The broker binds properties that its record lacks one by one, within the binding of that record.
        if (context.getDepth() == 0 && !Names.BROKER.isAncestorOf(name)) {
            active = (name.equals(Names.CLIENT) || name.equals(Names.BROKER))
                    && type.getName().startsWith(MODULE);
        } else if (active) {
            unknownNames.addKnown(name);
            if (Map.class.isAssignableFrom(type)) {
                new MapKeys(name, files).check(context.getSources());
            }
            Setting setting = Setting.find(name, context, files);
            if (setting != null) {
                ScalarChecks.check(setting, target.getType());
                AccessChecks.check(setting, type);
            }
        }
        return super.onStart(name, target, context);
    }

    /** Spring looks for a location without a prefix on the class path, or in the web application. People mean a file by it. */
    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        if (active && result instanceof Resource resource && !resource.exists()) {
            String location =
                    context.getBinder().bind(name, Bindable.of(String.class)).get();
            if (!ResourceUtils.isUrl(location)) {
                return super.onSuccess(name, target, context, new FileSystemResource(location));
            }
        }
        return super.onSuccess(name, target, context, result);
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        super.onFinish(name, target, context, result);
        if (active && context.getDepth() == 0) {
            unknownNames.check(name, context.getSources());
        }
    }
}
