package dev.natsbroker.spring.transaction;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedObject;

/** The source of a scoped proxy's beans, which gives each new one the container's advice before its first call. Thread-safe. */
final class ScopedTargets implements TargetSource {
    private final TargetSource scope;
    private final Consumer<Object> advise;
    private final Object lock = new Object();
    private volatile @Nullable Object latest;

    private ScopedTargets(TargetSource scope, Consumer<Object> advise) {
        this.scope = scope;
        this.advise = advise;
    }

    /** The bean that a scoped proxy stands for at present; any other bean itself. */
    static Object current(Object bean) {
        return bean instanceof ScopedObject scoped ? scoped.getTargetObject() : bean;
    }

    /** Does nothing unless {@code bean} is a scoped proxy. {@code advise} may get a bean more than once. */
    static void adviseEach(Object bean, Consumer<Object> advise) {
        if (bean instanceof ScopedObject && bean instanceof Advised proxy) {
            proxy.setTargetSource(new ScopedTargets(proxy.getTargetSource(), advise));
        }
    }

    @Override
    public @Nullable Class<?> getTargetClass() {
        return scope.getTargetClass();
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object getTarget() throws Exception {
        Object target = scope.getTarget();
        if (target != null && target != latest) {
            synchronized (lock) {
                advise.accept(target);
                latest = target;
            }
        }
        return target;
    }
}
