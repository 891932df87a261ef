package dev.natsbroker.spring.listener;

/**
 * A bean that surrounds each call of every listener, for example to set a tenant or a security context. It runs on the thread of the call, inside
 * the observation, and outside the transaction and the inbox. Several interceptors follow {@code @Order}, and the first is the outermost. An auth
 * callout is not intercepted. Must be thread-safe.
 *
 * <pre>{@code
 * @Bean
 * ListenerInterceptor tenant() {
 *     return call -> {
 *         call.bind(TENANT, tenantOf(call.getMessages().getFirst()));
 *         call.proceed();
 *     };
 * }
 * }</pre>
 *
 * @since 0.11.0
 */
@FunctionalInterface
public interface ListenerInterceptor {
    /**
     * Calls {@link ListenerCall#proceed()} once, or throws. The attempt also fails if this method returns without proceeding, or swallows the
     * exception of {@code proceed()}.
     *
     * @throws Exception fails the attempt, as an exception of the listener's method does
     */
    void intercept(ListenerCall call) throws Exception;
}
