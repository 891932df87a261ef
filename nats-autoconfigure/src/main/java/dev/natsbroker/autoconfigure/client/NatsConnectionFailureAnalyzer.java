package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.client.dial.NameMismatchException;
import dev.natsbroker.spring.core.ConnectionStoppedException;
import dev.natsbroker.spring.core.NatsConnectionException;
import io.nats.client.AuthenticationException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Suggests which property to change when startup fails because the application cannot connect. */
final class NatsConnectionFailureAnalyzer extends AbstractFailureAnalyzer<NatsConnectionException> {
    private static final String LATER = " To start without a server and connect later, set nats.startup=background.";

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, NatsConnectionException cause) {
        if (cause instanceof ConnectionStoppedException || find(cause, InterruptedException.class) != null) {
            return new FailureAnalysis(
                    "The application was stopped while it waited for NATS: " + cause.getMessage(),
                    "Nothing has to be changed for that. If the start was stopped because it took too long, look for the"
                            + " reason in the lines above; nats.startup=background does not wait.",
                    cause);
        }
        return new FailureAnalysis(String.valueOf(cause.getMessage()), action(cause), cause);
    }

    private static String action(NatsConnectionException failure) {
        if (find(failure, AuthenticationException.class) != null) {
            return "Check nats.username and nats.password, nats.token, nats.nkey-seed with nats.jwt, or"
                    + " nats.credentials-file, against the users of the server.";
        }
        if (find(failure, NameMismatchException.class) != null) {
            return "Use a name of the certificate in nats.servers, or give the server a certificate for the name that you"
                    + " use. nats.ssl.verify-hostname=false turns the check off, but then any host with a trusted"
                    + " certificate can get the login.";
        }
        if (find(failure, SSLException.class) != null) {
            return "Check nats.ssl.bundle: it must trust the server's certificate, and have one of its own if the server"
                    + " requires one. If TLS begins before the server's first message, set nats.ssl.tls-first=true.";
        }
        if (find(failure, ConnectException.class) != null || find(failure, UnknownHostException.class) != null) {
            return "Start the server, or set nats.servers to its address." + LATER;
        }
        return "Check nats.servers, and nats.ssl if the server requires TLS." + LATER;
    }

    private static @Nullable Throwable find(Throwable failure, Class<? extends Throwable> type) {
        for (Throwable t : causes(failure)) {
            if (type.isInstance(t)) {
                return t;
            }
        }
        return null;
    }

    private static List<Throwable> causes(Throwable failure) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable t = failure; t != null && !causes.contains(t); t = t.getCause()) {
            causes.add(t);
        }
        return causes;
    }
}
