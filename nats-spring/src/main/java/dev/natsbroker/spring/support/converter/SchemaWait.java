package dev.natsbroker.spring.support.converter;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.Outage;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets a receiver wait in place for the schema of an incoming payload. The code that converts such a payload marks an outage, and only a marked
 * one is waited for. Any other may come from the application's method, whose effects must not be repeated.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SchemaWait {
    private static final Logger log = OneLineLogger.of(SchemaWait.class);

    /** Converts a payload, and passes it to the application. */
    @FunctionalInterface
    public interface Call<E extends Exception> {
        /** Makes one try. */
        void run() throws E;
    }

    private SchemaWait() {}

    /** Returns {@code failure}, which the conversion of an incoming payload has thrown before the application has seen the message. */
    public static <E extends Throwable> E markIncoming(E failure) {
        if (SchemaOutage.in(failure) instanceof SchemaOutage outage) {
            outage.markIncoming();
        }
        return failure;
    }

    /** Whether the failure only says that the schema of an incoming payload is missing for now. */
    public static boolean isIncoming(@Nullable Throwable failure) {
        return failure != null && SchemaOutage.in(failure) instanceof SchemaOutage outage && outage.isIncoming();
    }

    /**
     * Runs {@code call}, and repeats it while the schema of its payload is missing. If the wait is ended, its last failure is thrown.
     *
     * @param mayWait asked only during an outage; false ends the wait, as an interrupt does
     */
    public static <E extends Exception> void run(Call<E> call, BooleanSupplier mayWait) throws E {
        Outage outage = null;
        while (true) {
            try {
                call.run();
                return;
            } catch (Exception e) {
                if (!isIncoming(e)) {
                    throw e;
                }
                outage = outage == null ? begin(e) : outage;
                if (!awaitNextCall(outage, mayWait)) {
                    throw e;
                }
            }
        }
    }

    private static Outage begin(Exception failure) {
        log.warn(
                "A message waits for its schema: {}",
                Objects.requireNonNull(SchemaOutage.in(failure)).getMessage());
        return new Outage(NatsClock.system());
    }

    private static boolean awaitNextCall(Outage outage, BooleanSupplier mayWait) {
        try {
            return outage.awaitNextCall(mayWait);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
