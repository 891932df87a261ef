package dev.natsbroker.test.autoconfigure;

import dev.natsbroker.autoconfigure.client.NatsOptionsCustomizer;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.ListenerInterceptor;
import dev.natsbroker.spring.listener.jetstream.ErrorAction;
import dev.natsbroker.spring.listener.jetstream.JetStreamErrorHandler;
import dev.natsbroker.spring.listener.method.ListenerArgumentResolver;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.converter.PayloadConverter;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.stereotype.Component;

/** Components that extend the starter. */
final class Extensions {
    private Extensions() {}

    @Component
    static class Cents implements PayloadConverter {
        @Override
        public String contentType() {
            return "text/plain";
        }

        @Override
        public boolean canWrite(Class<?> type) {
            return type == Long.class;
        }

        @Override
        public boolean canRead(Type type, @Nullable String contentType) {
            return false;
        }

        @Override
        public byte[] write(Object value) {
            return (value + " ct").getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Object read(byte[] payload, Type type) {
            throw new UnsupportedOperationException();
        }
    }

    @Component
    static class Passing implements ListenerInterceptor {
        @Override
        public void intercept(ListenerCall call) throws Exception {
            call.proceed();
        }
    }

    @Component
    static class Locales implements ListenerArgumentResolver {
        @Override
        public boolean supportsParameter(MethodParameter parameter) {
            return parameter.getParameterType() == Locale.class;
        }

        @Override
        public Object resolveArgument(MethodParameter parameter, org.springframework.messaging.Message<?> message) {
            return Locale.ROOT;
        }
    }

    @Component
    static class Origin implements SendInterceptor {
        @Override
        public void intercept(String subject, Headers headers) {
            headers.put("Origin", "shop");
        }
    }

    @Component
    static class NeverAgain implements JetStreamErrorHandler {
        @Override
        public ErrorAction onFailure(Message message, Throwable failure, long attempts) {
            return new ErrorAction.DeadLetter();
        }
    }

    @Component
    static class Named implements NatsOptionsCustomizer {
        @Override
        public void customize(String connection, Options.Builder options) {
            options.connectionName("shop");
        }
    }
}
