package dev.natsbroker.spring.support;

import static io.nats.client.support.NatsJetStreamConstants.MSG_ID_HDR;

import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;

/**
 * The {@link SendInterceptor}s of a template, publisher or listener. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SendInterceptors {
    /** No interceptors. */
    public static final SendInterceptors NONE = of(List.of());

    /** A result's id comes from its source's position, and keys are ordered, paused and resumed as the caller knows them. */
    private static final List<String> FIXED = List.of(MSG_ID_HDR, MessageKeys.WIRE_HEADER, MessageKeys.TEXT_HEADER);

    private static final ScopedValue<Boolean> HAVE_RUN = ScopedValue.newInstance();

    private final Supplier<List<SendInterceptor>> source;
    private volatile @Nullable List<SendInterceptor> found;

    private SendInterceptors(Supplier<List<SendInterceptor>> source) {
        this.source = source;
    }

    /** These interceptors, in the order of the list. */
    public static SendInterceptors of(List<? extends SendInterceptor> interceptors) {
        List<SendInterceptor> own = List.copyOf(interceptors);
        return new SendInterceptors(() -> own);
    }

    /** Looks the beans up for the first message, because they may depend on the template that calls them. */
    public static SendInterceptors ofBeans(ObjectProvider<SendInterceptor> beans) {
        return new SendInterceptors(() -> beans.orderedStream().toList());
    }

    /** Takes no lock, which a thread could hold while it waits for the bean factory's. */
    private List<SendInterceptor> all() {
        List<SendInterceptor> all = found;
        if (all == null) {
            all = source.get();
            found = all;
        }
        return all;
    }

    /** Whether there are none, in which case callers need not copy any headers. */
    public boolean isEmpty() {
        return all().isEmpty();
    }

    /** Returns the headers to send; {@code given} is not modified. */
    public Headers apply(String subject, @Nullable Headers given) {
        Headers own = new Headers();
        if (given != null) {
            given.forEach(own::put); // the copy constructor shares the lists of values, which add() appends to
        }
        if (!HAVE_RUN.isBound()) {
            for (SendInterceptor interceptor : all()) {
                interceptor.intercept(subject, own);
                requireUnchanged(interceptor, subject, given, own);
            }
        }
        return own;
    }

    private static void requireUnchanged(
            SendInterceptor interceptor, String subject, @Nullable Headers given, Headers own) {
        for (String name : FIXED) {
            if (!Objects.equals(given == null ? null : given.get(name), own.get(name))) {
                throw new IllegalStateException("Message to '" + subject + "' was not sent: the interceptor "
                        + interceptor.getClass().getName() + " has changed its header '" + name
                        + "'; set the id and the key where the message is sent");
            }
        }
    }

    /** Within this carrier, templates do not call their interceptors. It is for passing on a message that has passed them. */
    public static ScopedValue.Carrier skipped() {
        return ScopedValue.where(HAVE_RUN, true);
    }

    /** Calls {@code action} with the entries of a subscriber's context whose keys are scoped values bound, since no accessor can restore those. */
    @SuppressWarnings("unchecked") // a context does not know the types of its values
    public static <T> T withScopedValues(Stream<Map.Entry<Object, Object>> context, Supplier<T> action) {
        ScopedValue.Carrier carrier = null;
        for (Map.Entry<Object, Object> entry : context.toList()) {
            if (entry.getKey() instanceof ScopedValue<?> scoped) {
                ScopedValue<Object> key = (ScopedValue<Object>) scoped;
                carrier = carrier == null
                        ? ScopedValue.where(key, entry.getValue())
                        : carrier.where(key, entry.getValue());
            }
        }
        return carrier == null ? action.get() : carrier.call(action::get);
    }
}
