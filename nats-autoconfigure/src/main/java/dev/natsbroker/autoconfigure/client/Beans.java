package dev.natsbroker.autoconfigure.client;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/** Lets a lazy bean look at the rest of the application while it is made. */
final class Beans {
    private Beans() {}

    /** Whether the application has a bean of a type. Makes none, so that it cannot close a cycle. */
    static boolean exist(ListableBeanFactory beans, Class<?> type) {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false).length > 0;
    }

    /** Runs a check that needs all beans, and fails the start if it throws. After the start it runs at once. */
    static void whenComplete(ConfigurableApplicationContext context, Runnable check) {
        if (context.isRunning()) {
            check.run();
            return;
        }
        context.addApplicationListener(new ApplicationListener<ContextRefreshedEvent>() {
            @Override
            public void onApplicationEvent(ContextRefreshedEvent event) {
                if (event.getApplicationContext().equals(context)) {
                    check.run();
                }
            }

            @Override
            public boolean supportsAsyncExecution() {
                return false;
            }
        });
    }
}
