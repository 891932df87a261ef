package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import org.apiguardian.api.API;

/**
 * Compares the class of a receiver that is no listener method with the schemas that senders have registered.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface ReceiverCheck {
    /**
     * Blocks for a limited time. If the registry does not answer, the check is made later.
     *
     * @param payload the class, or a type that has it as an argument
     * @throws PayloadConversionException if it cannot read a registered version
     */
    void checkReceiver(Type payload);
}
