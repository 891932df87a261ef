package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.result.ResultType;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.SchemaOutage;
import dev.natsbroker.spring.support.converter.SchemaWait;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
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
import org.springframework.util.Assert;
import org.springframework.validation.Validator;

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

    /** By position, without the continuation of a suspend function. */
    private final List<ListenerArgument> arguments;

    /** The lists of a batch method, apart from that of its payloads or messages. */
    private final List<ListenerArgument> furtherLists;

    private final int positionOfElements;
    private final @Nullable KotlinFunction kotlin;
    private final PayloadConverters converters;
    private final @Nullable ArgumentValidation validation;

    private final boolean suspending;

    ListenerMethod(
            Object bean,
            Method method,
            ArgumentPlanner planner,
            PayloadConverters converters,
            @Nullable Validator validator) {
        super(bean, method);
        this.suspending = SuspendFunctions.isOne(method);
        if (suspending) {
            SuspendFunctions.requireCoroutines(method);
        }
        requireSingleResult();
        List<MethodParameter> parameters = List.of(getMethodParameters());
        parameters.forEach(parameter -> parameter.initParameterNameDiscovery(NAMES));
        this.arguments = parameters.subList(0, parameters.size() - (suspending ? 1 : 0)).stream()
                .map(planner::plan)
                .toList();
        this.positionOfElements = planner.positionOfElements(arguments);
        this.furtherLists = arguments.stream()
                .filter(argument ->
                        planner.isBatch() && argument.container() != null && argument.position() != positionOfElements)
                .toList();
        this.kotlin = planner.kotlin();
        this.converters = converters;
        this.validation = ArgumentValidation.of(this, arguments, kotlin, validator);
    }

    /**
     * The elements of a batch method's list of payloads or messages; null if it has only other lists.
     *
     * @throws IllegalArgumentException if it has no list
     */
    public @Nullable MethodParameter batchElement() {
        Assert.isTrue(
                positionOfElements >= 0 || !furtherLists.isEmpty(),
                () -> "Batch listener " + getMethod() + " needs an argument of type List");
        return positionOfElements < 0 ? null : arguments.get(positionOfElements).parameter();
    }

    List<ListenerArgument> furtherLists() {
        return furtherLists;
    }

    @Nullable
    ArgumentValidation validation() {
        return validation;
    }

    boolean takesAllHeaders() {
        return arguments.stream().anyMatch(ListenerArgument::takesAllHeaders);
    }

    /**
     * Checks that each argument can get what it asks for from such a listener on these subjects.
     *
     * @throws IllegalArgumentException if a required one cannot
     */
    public void checkArguments(ListenerKind kind, List<SubjectPattern> subjects) {
        new ArgumentChecks(this, arguments, kind, subjects, converters).check();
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

        return MessageSignatures.of(this, arguments, hasResult() ? result : null);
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
        @Nullable Object[] values = new Object[getMethodParameters().length];
        for (int i = 0; i < arguments.size(); i++) {
            try {
                values[i] = valueOf(arguments.get(i), message, providedArgs);
            } catch (RuntimeException e) {
                throw SchemaWait.markIncoming(e);
            }
        }
        if (validation != null && !(message instanceof BatchMessage)) {
            validation.checkCall(values, message);
        }
        return values;
    }

    private @Nullable Object valueOf(ListenerArgument argument, Message<?> message, @Nullable Object[] providedArgs) {
        HandlerMethodArgumentResolver resolver = argument.resolver();
        ArgumentContainer container = argument.container();
        if (container != null && message instanceof BatchMessage batch) {
            return container.create(batch.valuesOf(argument), batch);
        }
        if (resolver == null || argument.position() == positionOfElements) {
            return providedArgument(getMethodParameters()[argument.position()], providedArgs);
        }
        Object value = resolve(resolver, argument.parameter(), message);
        if (validation != null) {
            validation.checkPayload(argument, value, message);
        }
        return container == null ? value : container.create(value == null ? List.of() : List.of(value), message);
    }

    /** What one message adds to a list of a batch method; whatever goes wrong concerns only this message. */
    @Nullable
    Object resolveElement(ListenerArgument list, Message<?> message) {
        try {
            return resolve(Objects.requireNonNull(list.resolver()), list.parameter(), message);
        } catch (InvalidMessageException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new InvalidMessageException(describe(list.parameter(), message) + ": " + e.getMessage(), e);
        }
    }

    /** Invoking a suspend function returns a {@code Mono} that runs it. */
    @Override
    protected @Nullable Object doInvoke(@Nullable Object... args) throws Exception {
        return suspending ? SuspendFunctions.invoke(getMethod(), getBean(), args) : call(args);
    }

    private @Nullable Object call(@Nullable Object[] values) throws Exception {
        if (kotlin != null) {
            if (kotlin.needsDefaults(values)) {
                return kotlin.callWithDefaults(getBean(), values);
            }
            kotlin.unbox(values);
        }
        return super.doInvoke(values);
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

    String describe(MethodParameter parameter, Message<?> message) {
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
