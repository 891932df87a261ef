package dev.natsbroker.broker.replication.ratis;

import java.lang.reflect.Method;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Silences Ratis, which logs hundreds of lines for each start and election. What operators need goes to the server's log instead. */
final class RatisLogging {

    private RatisLogging() {}

    /** Turns Ratis off in an application's Logback, unless the application has chosen a level for it. SLF4J itself has no way to do so. */
    static void quieten() {
        Logger logger = LoggerFactory.getLogger("org.apache.ratis");
        try {
            Method chosen = logger.getClass().getMethod("getLevel");
            Class<?> level = chosen.getReturnType();
            if (chosen.invoke(logger) == null) {
                logger.getClass()
                        .getMethod("setLevel", level)
                        .invoke(logger, level.getField("OFF").get(null));
            }
        } catch (ReflectiveOperationException anotherLibrary) {
            // The logging backend's own configuration applies.
        }
    }
}
