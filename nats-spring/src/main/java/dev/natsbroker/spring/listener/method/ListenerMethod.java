package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.result.ResultType;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.SchemaOutage;
import dev.natsbroker.spring.support.converter.SchemaWait;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.MethodParameter;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionException;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.MessageConversionException;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.support.MethodArgumentNotValidException;
import org.springframework.messaging.handler.annotation.support.MethodArgumentTypeMismatchException;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;
import org.springframework.messaging.handler.invocation.InvocableHandlerMethod;

/**
 * An invocable listener method. The resolver for each argument is selected once. Exceptions of the method propagate unchanged; argument
 * resolution failures are thrown as {@link InvalidMessageException}.
 *
 * <p>Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ListenerMethod extends InvocableHandlerMethod {
    private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();

    /** By position; null where the container provides the argument. */
    private final @Nullable HandlerMethodArgumentResolver[] resolvers;

    private final boolean suspending;

    ListenerMethod(
            Object bean, Method method, List<HandlerMethodArgumentResolver> candidates, Set<Class<?>> providedTypes) {
        super(bean, method);
        this.suspending = SuspendFunctions.isOne(method);
        if (suspending) {
            SuspendFunctions.requireCoroutines(method);
        }
        requireSingleResult();
        MethodParameter[] parameters = getMethodParameters();
        this.resolvers = new HandlerMethodArgumentResolver[parameters.length];
        for (int i = 0; i < parameters.length; i++) {
            if (isContinuation(i)) {
                continue;
            }
            parameters[i].initParameterNameDiscovery(NAMES);
            this.resolvers[i] = resolverOf(parameters[i], candidates, providedTypes);
        }
    }

    private @Nullable HandlerMethodArgumentResolver resolverOf(
            MethodParameter parameter, List<HandlerMethodArgumentResolver> candidates, Set<Class<?>> providedTypes) {
        if (providedTypes.contains(parameter.getParameterType())) {
            return null;
        }
        for (HandlerMethodArgumentResolver candidate : candidates) {
            if (candidate.supportsParameter(parameter)) {
                return candidate;
            }
        }
        throw new IllegalStateException("Argument " + parameter.getParameterIndex() + " ("
                + parameter.getParameterType().getName() + ") of " + getShortLogMessage()
                + " cannot be resolved from a message; see @Payload, @Header, @Headers, @DestinationVariable");
    }

    /** Whether the method returns a value, synchronously or asynchronously. */
    public boolean hasResult() {
        ResolvableType type = resultType();
        ReactiveAdapter adapter = reactiveAdapterOf(type.resolve(Object.class));
        if (adapter == null) {
            return suspending ? SuspendFunctions.isValue(type) : !isVoid();
        }
        return !adapter.isNoValue() && type.getGeneric(0).resolve(Object.class) != Void.class;
    }

    /** Whether the method may go on after it has returned. */
    public boolean isAsynchronous() {
        Class<?> result = resultType().resolve(Object.class);
        return suspending || Future.class.isAssignableFrom(result) || reactiveAdapterOf(result) != null;
    }

    /** What it reads from a message, and returns. */
    public MessageSignature signature() {
        ResolvableType result = result().payload();
        return MessageSignatures.of(
                this, Arrays.copyOf(resolvers, resolvers.length - (suspending ? 1 : 0)), hasResult() ? result : null);
    }

    /** What it is declared to return. */
    public ResultType result() {
        return new ResultType(getMethod(), resultType());
    }

    private ResolvableType resultType() {
        return suspending
                ? SuspendFunctions.resultType(getMethod())
                : ResolvableType.forMethodReturnType(getMethod(), getBeanType());
    }

    /** The last argument of a suspend function, which the compiler has added. */
    private boolean isContinuation(int position) {
        return suspending && position == getMethodParameters().length - 1;
    }

    /**
     * Checks that each {@code @DestinationVariable} is a placeholder of each of the subjects.
     *
     * @throws IllegalArgumentException if one is not
     */
    public void requireVariables(List<SubjectPattern> subjects) {
        for (MethodParameter parameter : getMethodParameters()) {
            DestinationVariable variable = parameter.getParameterAnnotation(DestinationVariable.class);
            if (variable == null || parameter.isOptional()) {
                continue;
            }
            String name = variable.value().isEmpty() ? String.valueOf(parameter.getParameterName()) : variable.value();
            for (SubjectPattern subject : subjects) {
                if (!subject.variableNames().contains(name)) {
                    throw new IllegalArgumentException("Argument @DestinationVariable '" + name + "' of "
                            + getShortLogMessage() + " needs a placeholder {" + name + "} in subject '" + subject
                            + "'");
                }
            }
        }
    }

    private void requireSingleResult() {
        Class<?> type = resultType().resolve(Object.class);
        ReactiveAdapter adapter = reactiveAdapterOf(type);
        if (adapter != null && adapter.isMultiValue()) {
            throw new IllegalStateException(getShortLogMessage() + " returns " + type.getSimpleName()
                    + ", but a message has one reply; return a Mono of a list instead, or in Kotlin the list."
                    + " Of a List<Message<T>>, each is sent by itself");
        }
    }

    private static @Nullable ReactiveAdapter reactiveAdapterOf(Class<?> type) {
        return isPlain(type)
                ? null
                : ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
    }

    // The registry loads hundreds of Reactor classes on first use, and most methods return nothing.
    private static boolean isPlain(Class<?> type) {
        return type.isPrimitive()
                || type.isArray()
                || type.isRecord()
                || type.isEnum()
                || (type != Object.class && type.getPackageName().equals("java.lang"));
    }

    @Override
    protected @Nullable Object[] getMethodArgumentValues(Message<?> message, @Nullable Object... providedArgs) {
        MethodParameter[] parameters = getMethodParameters();
        @Nullable Object[] arguments = new Object[parameters.length];
        for (int i = 0; i < parameters.length; i++) {
            if (isContinuation(i)) {
                continue;
            }
            HandlerMethodArgumentResolver resolver = resolvers[i];
            try {
                arguments[i] = resolver == null
                        ? providedArgument(parameters[i], providedArgs)
                        : resolve(resolver, parameters[i], message);
            } catch (RuntimeException e) {
                throw SchemaWait.markIncoming(e);
            }
        }
        return arguments;
    }

    /** Invoking a suspend function returns a {@code Mono} that runs it. */
    @Override
    protected @Nullable Object doInvoke(@Nullable Object... args) throws Exception {
        return suspending ? SuspendFunctions.invoke(getMethod(), getBean(), args) : super.doInvoke(args);
    }

    private @Nullable Object resolve(
            HandlerMethodArgumentResolver resolver, MethodParameter parameter, Message<?> message) {
        try {
            return resolver.resolveArgument(parameter, message);
        } catch (InvalidMessageException e) {
            throw e;
        } catch (PayloadConversionException | MessageConversionException | MethodArgumentTypeMismatchException e) {
            throw new UnreadablePayloadException(describe(parameter, message) + ": " + e.getMessage(), e);
        } catch (MethodArgumentNotValidException e) {
            throw new InvalidPayloadException(describe(parameter, message), e);
        } catch (ConversionException e) {
            throw new UnreadableHeaderException(describe(parameter, message) + ": " + e.getMessage(), e);
        } catch (Exception e) {
            if (SchemaOutage.in(e) instanceof RuntimeException outage) {
                throw outage; // a requester must not be told that its request is bad
            }
            throw new InvalidMessageException(describe(parameter, message) + ": " + e.getMessage(), e);
        }
    }

    private String describe(MethodParameter parameter, Message<?> message) {
        return "Argument " + parameter.getParameterIndex() + " of " + getShortLogMessage()
                + " cannot be resolved from the message on " + subjectOf(message);
    }

    private static @Nullable Object providedArgument(MethodParameter parameter, @Nullable Object[] providedArgs) {
        for (Object provided : providedArgs) {
            if (parameter.getParameterType().isInstance(provided)) {
                return provided;
            }
        }
        throw new IllegalStateException(
                "No argument of type " + parameter.getParameterType().getName() + " was provided");
    }

    static String subjectOf(Message<?> message) {
        return message instanceof ListenerMessage received ? "'" + received.getSubject() + "'" : "an unknown subject";
    }
}
