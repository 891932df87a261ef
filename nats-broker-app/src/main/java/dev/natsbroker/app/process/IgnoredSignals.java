package dev.natsbroker.app.process;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Array;
import java.util.Optional;

/**
 * Resets signals that the process inherited as ignored from its parent. The JVM has no API for that, but the C library does, and Java can call
 * it since version 22. This code is compiled for an older version, so it uses reflection.
 */
public final class IgnoredSignals {

    private IgnoredSignals() {}

    /**
     * Makes the JVM accept a handler for the signal. Until one is installed, the signal does nothing; its default action would terminate the
     * process.
     *
     * @return whether that succeeded; false before Java 22
     */
    public static boolean stopIgnoring(ProcessSignal signal) {
        try {
            return Runtime.version().feature() >= 22 && callSignal(numberOf(signal));
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    private static int numberOf(ProcessSignal signal) throws ReflectiveOperationException {
        Class<?> type = Class.forName("sun.misc.Signal");
        Object named = type.getConstructor(String.class).newInstance(signal.name());
        return (int) type.getMethod("getNumber").invoke(named);
    }

    /** Calls {@code signal(number, abs)} in the C library. Any function of an int without side effects would serve as the handler. */
    private static boolean callSignal(int number) throws ReflectiveOperationException {
        Class<?> linkerType = foreign("Linker");
        Object linker = linkerType.getMethod("nativeLinker").invoke(null);
        Optional<?> function = find(linker, "signal");
        Optional<?> nothing = find(linker, "abs");
        if (function.isEmpty() || nothing.isEmpty()) {
            return false;
        }
        Class<?> options = foreign("Linker$Option").arrayType();
        MethodHandle signal = (MethodHandle) linkerType
                .getMethod("downcallHandle", foreign("MemorySegment"), foreign("FunctionDescriptor"), options)
                .invoke(linker, function.get(), longOfIntAndLong(), Array.newInstance(options.getComponentType(), 0));
        try {
            signal.invokeWithArguments(
                    number, foreign("MemorySegment").getMethod("address").invoke(nothing.get()));
            return true;
        } catch (Throwable e) { // declared by the method handle; the C function throws nothing
            throw new ReflectiveOperationException(e);
        }
    }

    private static Optional<?> find(Object linker, String function) throws ReflectiveOperationException {
        Object library = foreign("Linker").getMethod("defaultLookup").invoke(linker);
        return (Optional<?>)
                foreign("SymbolLookup").getMethod("find", String.class).invoke(library, function);
    }

    private static Object longOfIntAndLong() throws ReflectiveOperationException {
        Class<?> layout = foreign("MemoryLayout");
        Class<?> values = foreign("ValueLayout");
        Object arguments = Array.newInstance(layout, 2);
        Array.set(arguments, 0, values.getField("JAVA_INT").get(null));
        Array.set(arguments, 1, values.getField("JAVA_LONG").get(null));
        return foreign("FunctionDescriptor")
                .getMethod("of", layout, layout.arrayType())
                .invoke(null, values.getField("JAVA_LONG").get(null), arguments);
    }

    private static Class<?> foreign(String name) throws ClassNotFoundException {
        return Class.forName("java.lang.foreign." + name);
    }
}
