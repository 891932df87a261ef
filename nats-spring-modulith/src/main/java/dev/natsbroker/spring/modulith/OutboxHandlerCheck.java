package dev.natsbroker.spring.modulith;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;
import org.springframework.modulith.events.ExternalizationMode;
import org.springframework.modulith.events.support.OutboxEventExternalizer;
import org.springframework.util.ReflectionUtils;

/** Refuses to start in outbox mode if no bean takes the {@link OutboxEventExternalizer}, because no event would be published. */
final class OutboxHandlerCheck implements SmartInitializingSingleton {
    private final ConfigurableListableBeanFactory beans;

    OutboxHandlerCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        boolean isInjected = Arrays.stream(beans.getBeanNamesForType(OutboxEventExternalizer.class, true, false))
                .anyMatch(name -> beans.getDependentBeans(name).length > 0);
        if (!isInjected && Arrays.stream(beans.getBeanDefinitionNames()).noneMatch(this::takesItLater)) {
            throw new IllegalStateException(ExternalizationMode.PROPERTY + "=outbox needs an outbox handler, but no"
                    + " bean takes the OutboxEventExternalizer, so no event would reach NATS. Inject it into a handler"
                    + " bean that calls externalizeBlocking(event), such as Namastack's OutboxHandler or a"
                    + " JobRunrExternalizationTransport, or remove the property to publish from the registry");
        }
    }

    /** Spring records no dependency for a bean that is not created yet, or for a provider. */
    private boolean takesItLater(String name) {
        Class<?> type = beans.getType(name, false);
        List<Type> wanted = new ArrayList<>();
        if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                && definition.getResolvedFactoryMethod() instanceof Method factory) {
            wanted.addAll(List.of(factory.getGenericParameterTypes()));
        }
        try {
            if (type != null) {
                ReflectionUtils.doWithFields(type, field -> wanted.add(field.getGenericType()));
            }
            return wanted.stream().map(ResolvableType::forType).anyMatch(OutboxHandlerCheck::isExternalizer);
        } catch (IllegalStateException | TypeNotPresentException | NoClassDefFoundError e) {
            return false; // a library's bean refers to an optional dependency
        }
    }

    private static boolean isExternalizer(ResolvableType type) {
        return type.resolve() == OutboxEventExternalizer.class
                || type.resolveGeneric() == OutboxEventExternalizer.class;
    }
}
