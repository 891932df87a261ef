package dev.natsbroker.app.process;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Handles the signals of this process. The JDK's only API for that, {@code sun.misc.Signal}, is exported but not part of the platform that the
 * code is compiled against, so it is called by reflection.
 */
public final class Signals {

    private Signals() {}

    /**
     * Installs the handler for these signals. Each call runs on its own thread. Signals that this platform lacks are skipped.
     *
     * @return the signals that stay ignored because the process inherited them so, as a background job of a shell or from {@code nohup}
     */
    public static Set<ProcessSignal> handle(Consumer<ProcessSignal> handler, ProcessSignal... signals) {
        Set<ProcessSignal> ignored = EnumSet.noneOf(ProcessSignal.class);
        for (ProcessSignal signal : signals) {
            try {
                if (staysIgnored(signal, handle(signal, handler))) {
                    ignored.add(signal);
                }
            } catch (InvocationTargetException e) {
                if (!(e.getCause() instanceof IllegalArgumentException)) {
                    throw new IllegalStateException("cannot handle the signal " + signal, e);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("this JVM has no sun.misc.Signal", e);
            }
        }
        return ignored;
    }

    /** The JVM installs no handler for these three signals while they are ignored. For other signals it does. */
    private static boolean staysIgnored(ProcessSignal signal, Object formerHandler)
            throws ReflectiveOperationException {
        return switch (signal) {
            case HUP, INT, TERM ->
                formerHandler
                        == Class.forName("sun.misc.SignalHandler")
                                .getField("SIG_IGN")
                                .get(null);
            default -> false;
        };
    }

    private static Object handle(ProcessSignal signal, Consumer<ProcessSignal> handler)
            throws ReflectiveOperationException {
        Class<?> signalType = Class.forName("sun.misc.Signal");
        Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
        Object proxy = Proxy.newProxyInstance(
                Signals.class.getClassLoader(), new Class<?>[] {handlerType}, (self, method, arguments) -> {
                    if (method.getName().equals("handle")) {
                        handler.accept(signal);
                    }
                    return null;
                });
        Object named = signalType.getConstructor(String.class).newInstance(signal.name());
        return signalType.getMethod("handle", signalType, handlerType).invoke(null, named, proxy);
    }
}
