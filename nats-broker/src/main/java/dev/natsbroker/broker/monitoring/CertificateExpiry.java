package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.config.TlsOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The expiries of the ports' certificates. Reads a file once for each new set of options. Thread-safe. */
public final class CertificateExpiry {
    private record Known(TlsOptions tls, @Nullable Instant notAfter) {}

    private final BrokerView view;
    private final Map<TlsPort, Known> known = new ConcurrentHashMap<>();

    public CertificateExpiry(BrokerView view) {
        this.view = view;
    }

    /** Null without a certificate file, or while it cannot be read. */
    public @Nullable Instant of(TlsPort port) {
        TlsOptions tls = port.tlsIn(view.options());
        if (tls == null) {
            return null;
        }
        Known before = known.get(port);
        if (before != null && before.tls == tls) {
            return before.notAfter;
        }
        Instant notAfter = read(tls.certFile());
        known.put(port, new Known(tls, notAfter));
        return notAfter;
    }

    private static @Nullable Instant read(@Nullable Path file) {
        if (file == null) {
            return null;
        }
        try (InputStream in = Files.newInputStream(file)) {
            X509Certificate own =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
            return own.getNotAfter().toInstant();
        } catch (IOException | CertificateException e) {
            return null; // the listener reports an unusable file; monitoring only omits the field
        }
    }
}
