package dev.natsbroker.spring.cloud.stream.config;

import dev.natsbroker.spring.cloud.stream.binding.CountingFluxChannel;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.stream.binding.CompositeMessageChannelConfigurer;
import org.springframework.cloud.stream.binding.FluxMessageChannelBindingTargetFactory;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.channel.FluxMessageChannel;

/**
 * Makes Spring Cloud Stream give reactive functions a {@link CountingFluxChannel}. Its channel factory cannot be replaced by a bean.
 *
 * @param context the application's context
 */
record CountingFluxChannels(GenericApplicationContext context) implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        return bean.getClass() == FluxMessageChannelBindingTargetFactory.class ? new Factory(context) : bean;
    }

    private static final class Factory extends FluxMessageChannelBindingTargetFactory {
        private final GenericApplicationContext context;

        Factory(GenericApplicationContext context) {
            super(context.getBean(CompositeMessageChannelConfigurer.class), context);
            this.context = context;
        }

        @Override
        public FluxMessageChannel fluxMessageChannel(String name) {
            if (context.containsBean(name)) {
                return super.fluxMessageChannel(name);
            }
            FluxMessageChannel channel = new CountingFluxChannel();
            channel.setComponentName(name);
            context.registerBean(name, FluxMessageChannel.class, () -> channel);
            return channel;
        }
    }
}
