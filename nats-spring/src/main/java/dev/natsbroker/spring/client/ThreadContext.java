package dev.natsbroker.spring.client;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.springframework.context.i18n.LocaleContext;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.ClassUtils;

/**
 * The security context, the MDC and the locale that a thread has between two calls of the application, so that what one call sets does not apply to
 * the next message. Only for the threads of listeners and callbacks, never for a caller's. Immutable.
 */
public final class ThreadContext {
    /** Restoring it allocates nothing. */
    public static final ThreadContext EMPTY = new ThreadContext(null, Map.of(), null);

    private static final boolean SPRING_SECURITY = ClassUtils.isPresent(
            "org.springframework.security.core.context.SecurityContextHolder", ThreadContext.class.getClassLoader());

    /** Spring Security creates a context for whoever asks, so a thread that has none is asked only once. */
    private static final ThreadLocal<Boolean> IS_EMPTY = ThreadLocal.withInitial(() -> false);

    private final @Nullable Object authentication;
    private final Map<String, String> mdc;
    private final @Nullable LocaleContext locale;

    private ThreadContext(@Nullable Object authentication, Map<String, String> mdc, @Nullable LocaleContext locale) {
        this.authentication = authentication;
        this.mdc = mdc;
        this.locale = locale;
    }

    /** Checks that the strategy of Spring Security that all threads share can be recognized. */
    public static void check() throws ClassNotFoundException {
        if (SPRING_SECURITY) {
            Class.forName(Security.GLOBAL);
        }
    }

    /** What the current thread has got from the application's executor. For a task that handles many messages. */
    public static ThreadContext capture() {
        Object authentication = SPRING_SECURITY ? Security.current() : null;
        Map<String, String> mdc = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
        LocaleContext locale = LocaleContextHolder.getLocaleContext();
        if (SPRING_SECURITY) {
            Security.replace(authentication); // an inherited context is mutable, and shared with other threads
        }
        return authentication == null && mdc.isEmpty() && locale == null
                ? EMPTY
                : new ThreadContext(authentication, mdc, locale);
    }

    /** The same for a task that handles one message. */
    @SuppressWarnings("ReferenceEquality")
    public static ThreadContext beforeCall() {
        if (IS_EMPTY.get()) {
            return EMPTY;
        }
        ThreadContext found = capture();
        IS_EMPTY.set(found == EMPTY);
        return found;
    }

    /** Empties the context of a thread of jnats, which may have been started for the application and be reused. Only the first call on a thread costs anything. */
    public static void dropInherited() {
        if (!IS_EMPTY.get()) {
            EMPTY.restore();
            IS_EMPTY.set(true);
        }
    }

    /** Gives the current thread this context, whatever it has now. */
    public void restore() {
        if (SPRING_SECURITY) {
            Security.replace(authentication);
        }
        if (mdc.isEmpty()) {
            MDC.clear();
        } else {
            MDC.setContextMap(mdc);
        }
        LocaleContextHolder.setLocaleContext(locale);
    }

    /** Loaded only with Spring Security. */
    private static final class Security {
        private static final String GLOBAL =
                "org.springframework.security.core.context.GlobalSecurityContextHolderStrategy";

        static @Nullable Object current() {
            return isGlobal() ? null : SecurityContextHolder.getContext().getAuthentication();
        }

        /** Does not change the old context, which the call may have passed to another thread. */
        static void replace(@Nullable Object authentication) {
            if (isGlobal()) {
                return;
            }
            SecurityContextHolder.clearContext();
            if (authentication instanceof Authentication own) {
                SecurityContextHolder.getContext().setAuthentication(own);
            }
        }

        private static boolean isGlobal() {
            return SecurityContextHolder.getContextHolderStrategy()
                    .getClass()
                    .getName()
                    .equals(GLOBAL);
        }
    }
}
