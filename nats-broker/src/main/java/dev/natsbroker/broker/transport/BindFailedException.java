package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.text.UrlAuthority;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import org.jspecify.annotations.Nullable;

/** Thrown if a port cannot be bound. The message names the address and the operating system's error. */
public final class BindFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BindFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    public static BindFailedException of(String host, int port, Throwable failure) {
        String address = UrlAuthority.join(host, port);
        return new BindFailedException(
                "Error listening on port: " + address + ", \"" + reason(address, failure) + "\"", failure);
    }

    /** @param what the beginning of the message, which names the port */
    public static BindFailedException of(String what, String host, int port, Throwable failure) {
        return new BindFailedException(what + ": " + reason(UrlAuthority.join(host, port), failure), failure);
    }

    /** The monitoring port could not be opened. */
    public static BindFailedException ofMonitoring(String host, int port, Throwable failure) {
        return ofMonitoring(
                "can't listen to the monitor port: " + reason(UrlAuthority.join(host, port), failure), failure);
    }

    /** Monitoring could not start for another reason. */
    public static BindFailedException ofMonitoring(String reason, @Nullable Throwable failure) {
        return new BindFailedException("Can't start monitoring: " + reason, failure);
    }

    private static String reason(String address, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && cause.getCause() != cause) {
            cause = cause.getCause();
        }
        if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
            return "listen tcp: lookup " + address.substring(0, address.lastIndexOf(':')) + ": no such host";
        }
        String reason = String.valueOf(cause.getMessage());
        String detail = reason.contains("Address already in use") ? "address already in use" : reason;
        return "listen tcp " + address + ": bind: " + detail;
    }
}
