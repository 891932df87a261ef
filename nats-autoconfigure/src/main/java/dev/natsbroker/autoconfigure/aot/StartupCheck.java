package dev.natsbroker.autoconfigure.aot;

import javax.lang.model.element.Modifier;
import org.springframework.aot.generate.GeneratedMethod;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.javapoet.CodeBlock;

/**
 * Generates the registration of a check. The check is a post-processor, because the generated code runs before the other initializers, which may
 * still add properties. Used by the auto-configuration; not intended for applications.
 */
public final class StartupCheck {
    private StartupCheck() {}

    /** The constructor of {@code type} takes the environment, and then {@code arguments}. */
    public static BeanFactoryInitializationAotContribution of(
            Class<? extends BeanDefinitionRegistryPostProcessor> type, CodeBlock arguments) {
        return (generation, code) -> {
            GeneratedMethod register = code.getMethods()
                    .add(
                            "register" + type.getSimpleName(),
                            method -> method.addModifiers(Modifier.PRIVATE)
                                    .addParameter(DefaultListableBeanFactory.class, "beans")
                                    .addParameter(ConfigurableEnvironment.class, "environment")
                                    .addStatement(
                                            "beans.registerSingleton($S, new $T(environment, $L))",
                                            type.getName(),
                                            type,
                                            arguments));
            code.addInitializer(register.toMethodReference());
        };
    }
}
