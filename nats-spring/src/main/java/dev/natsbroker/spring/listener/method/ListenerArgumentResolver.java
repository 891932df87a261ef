package dev.natsbroker.spring.listener.method;

import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;

/**
 * A bean that provides arguments of listener methods. Such beans follow {@code @Order}, and take precedence over the built-in resolvers. Other beans
 * of type {@link HandlerMethodArgumentResolver} are ignored, because they may be meant for STOMP, RSocket or Spring Integration. Must be
 * thread-safe.
 *
 * @since 0.11.0
 */
public interface ListenerArgumentResolver extends HandlerMethodArgumentResolver {}
