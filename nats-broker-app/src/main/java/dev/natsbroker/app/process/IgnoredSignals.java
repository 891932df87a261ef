package dev.natsbroker.app.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.SymbolLookup;

/** Resets signals that the process inherited as ignored from its parent. The JVM has no API for that, but the C library does. */
public final class IgnoredSignals {

    private IgnoredSignals() {}

    /**
     * Makes the JVM accept a handler for the signal. Until one is installed, the signal does nothing; its default action would terminate the
     * process.
     *
     * @return whether that succeeded
     */
    public static boolean stopIgnoring(ProcessSignal signal) {
        try {
            callSignal(numberOf(signal));
            return true;
        } catch (Throwable e) { // declared by the method handle; a JVM may also lack the linker, or deny native access
            return false;
        }
    }

    private static int numberOf(ProcessSignal signal) throws ReflectiveOperationException {
        Class<?> type = Class.forName("sun.misc.Signal");
        Object named = type.getConstructor(String.class).newInstance(signal.name());
        return (int) type.getMethod("getNumber").invoke(named);
    }

    /** Calls {@code signal(number, abs)} in the C library. Any function of an int without side effects would serve as the handler. */
    @SuppressWarnings("restricted") // the application's manifest enables native access
    private static void callSignal(int number) throws Throwable {
        Linker linker = Linker.nativeLinker();
        SymbolLookup library = linker.defaultLookup();
        linker.downcallHandle(library.findOrThrow("signal"), FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS))
                .invoke(number, library.findOrThrow("abs"));
    }
}
