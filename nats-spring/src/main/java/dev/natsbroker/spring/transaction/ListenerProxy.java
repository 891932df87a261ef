package dev.natsbroker.spring.transaction;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ClassFilter;
import org.springframework.aop.MethodMatcher;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.aspectj.AspectJPrecedenceInformation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;

/**
 * The advice around a listener method, in one proxy or in nested ones, and the advice that the container adds to it. What is added acts only on
 * the container's calls, so the bean behaves as before for other callers. The bean's own proxy is changed, as by Spring's post-processors,
 * because a second one would need a generated class, which a native image cannot have.
 *
 * <p>Used by the thread that creates the listener.
 */
final class ListenerProxy {
    /** Carries a call to the next proxy. Within a proxy it is an attribute of the invocation, which advice may take to another thread. */
    private static final ScopedValue<@Nullable ListenerCall> ARRIVING = ScopedValue.newInstance();

    private static final String ATTRIBUTE = ListenerCall.class.getName();

    private final List<Advised> proxies;
    private final Method method;
    private final Class<?> targetClass;

    /** One of the application's advisors of the method. */
    record Place(Advised proxy, Advisor advisor) {}

    ListenerProxy(Object bean, Method method) {
        this.targetClass = AopProxyUtils.ultimateTargetClass(bean);
        this.method = AopUtils.getMostSpecificMethod(method, targetClass);
        this.proxies = new ArrayList<>();
        boolean isIntercepted = (method.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE | Modifier.STATIC)) == 0;
        for (Object each = bean;
                isIntercepted && each instanceof Advised proxy;
                each = AopProxyUtils.getSingletonTarget(each)) {
            if (!proxy.isFrozen()) {
                proxies.add(proxy);
            }
        }
    }

    /** Whether advice can be added. */
    boolean exists() {
        return !proxies.isEmpty();
    }

    Class<?> targetClass() {
        return targetClass;
    }

    /** The advisors that apply to the method, from the outermost. */
    List<Place> places() {
        List<Place> places = new ArrayList<>();
        for (Advised proxy : proxies) {
            for (Advisor advisor : proxy.getAdvisors()) {
                if (!(advisor instanceof PointcutAdvisor selective) || applies(selective.getPointcut())) {
                    places.add(new Place(proxy, advisor));
                }
            }
        }
        return places;
    }

    private boolean applies(Pointcut pointcut) {
        return pointcut.getClassFilter().matches(targetClass)
                && pointcut.getMethodMatcher().matches(method, targetClass);
    }

    /** Whether the method has advice of some kind. */
    boolean has(Predicate<Advice> kind) {
        return places().stream().map(place -> place.advisor().getAdvice()).anyMatch(kind);
    }

    /** Whether the method or its class has {@code @Async}, whatever applies it. */
    boolean isAnnotatedAsync() {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(targetClass, Async.class);
    }

    /** Whether advice other than Spring's own runs before {@code transaction}, or before the method if that is null. */
    boolean hasOwnAdviceBefore(@Nullable Place transaction) {
        return places().stream()
                .takeWhile(place -> !place.equals(transaction))
                .map(place -> place.advisor().getAdvice())
                .anyMatch(ListenerProxy::isOfTheApplication);
    }

    private static boolean isOfTheApplication(Advice advice) {
        boolean isAddedHere = advice instanceof Step || advice instanceof OptionalAsync || advice instanceof MovedCache;
        return advice instanceof AspectJPrecedenceInformation
                || !(isAddedHere || advice.getClass().getName().startsWith("org.springframework."));
    }

    static boolean isAsync(Advice advice) {
        return advice instanceof AsyncExecutionInterceptor || advice instanceof OptionalAsync;
    }

    static boolean isCache(Advice advice) {
        return advice instanceof CacheInterceptor || advice instanceof MovedCache;
    }

    /**
     * Adds the container's advice, unless another listener of the method has.
     *
     * @param transaction Spring's advisor for the method's transaction; null if there is none
     */
    void advise(@Nullable Place transaction) {
        Advised innermost = proxies.get(proxies.size() - 1);
        if (innermost.indexOf(added(Step.ENTER)) >= 0) {
            return;
        }
        places().forEach(ListenerProxy::makeAsyncOptional);
        if (transaction == null) {
            innermost.addAdvisor(added(Step.AROUND_TRANSACTION));
        } else {
            moveCachesOutside(transaction);
            int position = transaction.proxy().indexOf(transaction.advisor());
            transaction.proxy().addAdvisor(position + 1, added(Step.WITHIN_TRANSACTION));
            transaction.proxy().addAdvisor(position, added(Step.AROUND_TRANSACTION));
        }
        proxies.forEach(proxy -> proxy.addAdvisor(0, added(Step.ENTER)));
        proxies.subList(0, proxies.size() - 1).forEach(proxy -> proxy.addAdvisor(added(Step.LEAVE)));
    }

    private Advisor added(Step step) {
        return new Added(method, targetClass, step);
    }

    /** Within the transaction a cache would keep the result of a call whose commit fails, and the retry would succeed without an effect. */
    private void moveCachesOutside(Place transaction) {
        List<Place> places = places();
        for (Place place : places.subList(places.indexOf(transaction), places.size())) {
            if (place.advisor() instanceof PointcutAdvisor advisor
                    && advisor.getAdvice() instanceof CacheInterceptor cache) {
                place.proxy()
                        .replaceAdvisor(
                                advisor,
                                new DefaultPointcutAdvisor(advisor.getPointcut(), new MovedCache(cache, false)));
                transaction
                        .proxy()
                        .addAdvisor(
                                transaction.proxy().indexOf(transaction.advisor()),
                                new DefaultPointcutAdvisor(advisor.getPointcut(), new MovedCache(cache, true)));
            }
        }
    }

    private static void makeAsyncOptional(Place place) {
        if (place.advisor() instanceof PointcutAdvisor advisor
                && advisor.getAdvice() instanceof AsyncExecutionInterceptor async) {
            place.proxy()
                    .replaceAdvisor(
                            advisor, new DefaultPointcutAdvisor(advisor.getPointcut(), new OptionalAsync(async)));
        }
    }

    /** Runs {@code next}, and gives {@code call} to the first advised listener method that it calls. */
    static @Nullable Object carrying(@Nullable ListenerCall call, ListenerCall.Continuation next) throws Throwable {
        return ScopedValue.where(ARRIVING, call).call(next::proceed);
    }

    private static @Nullable ListenerCall arriving() {
        return ARRIVING.isBound() ? ARRIVING.get() : null;
    }

    private static @Nullable ListenerCall callOf(MethodInvocation invocation) {
        return (ListenerCall) ((ProxyMethodInvocation) invocation).getUserAttribute(ATTRIBUTE);
    }

    private enum Step implements MethodInterceptor {
        ENTER,
        AROUND_TRANSACTION,
        WITHIN_TRANSACTION,
        LEAVE;

        @Override
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            ListenerCall call = this == ENTER ? arriving() : callOf(invocation);
            if (call == null) {
                return invocation.proceed();
            }
            return switch (this) {
                case ENTER -> {
                    ((ProxyMethodInvocation) invocation).setUserAttribute(ATTRIBUTE, call);
                    yield carrying(null, invocation::proceed);
                }
                case AROUND_TRANSACTION -> call.aroundTransaction(invocation);
                case WITHIN_TRANSACTION -> call.withinTransaction(invocation);
                case LEAVE -> carrying(call, invocation::proceed);
            };
        }
    }

    private record OptionalAsync(AsyncExecutionInterceptor async) implements MethodInterceptor {
        @Override
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            ListenerCall call = callOf(invocation);
            return call != null && call.staysOnThread() ? invocation.proceed() : async.invoke(invocation);
        }
    }

    /** One of the two places of a cache: that for the container's calls, or that for all others. */
    private record MovedCache(CacheInterceptor cache, boolean isForContainer) implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            return isForContainer == (callOf(invocation) != null) ? cache.invoke(invocation) : invocation.proceed();
        }
    }

    private record Added(Method method, Class<?> targetClass, Step step)
            implements PointcutAdvisor, Pointcut, MethodMatcher {
        @Override
        public Advice getAdvice() {
            return step;
        }

        @Override
        public Pointcut getPointcut() {
            return this;
        }

        @Override
        public ClassFilter getClassFilter() {
            return ClassFilter.TRUE;
        }

        @Override
        public MethodMatcher getMethodMatcher() {
            return this;
        }

        @Override
        public boolean matches(Method called, Class<?> type) {
            return method.equals(AopUtils.getMostSpecificMethod(called, targetClass));
        }

        @Override
        public boolean isRuntime() {
            return false;
        }

        @Override
        public boolean matches(Method called, Class<?> type, @Nullable Object... arguments) {
            return matches(called, type);
        }
    }
}
