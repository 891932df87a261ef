package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.monitoring.CertificateExpiry;
import dev.natsbroker.broker.monitoring.TlsPort;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Checks when the certificates of the ports expire. Thread-safe. */
record CertificateChecks(CertificateExpiry expiries) {
    private static final Duration WARNING = Duration.ofDays(30);
    private static final Duration PROBLEM = Duration.ofDays(7);

    void run(Inspection inspection) {
        for (TlsPort port : TlsPort.values()) {
            if (port.tlsIn(inspection.view().options()) != null) {
                check(inspection, port, expiries.of(port));
            }
        }
    }

    private static void check(Inspection inspection, TlsPort port, @Nullable Instant end) {
        String name = port.label() + " certificate of " + inspection.view().serverName();
        if (end == null) {
            inspection.add(inspection
                    .server()
                    .unchecked("the " + name)
                    .because("The server knows the expiry only of a cert_file.")
                    .remedy("Check it where it is issued."));
            return;
        }
        Duration left = Duration.between(inspection.now().date(), end);
        if (left.compareTo(WARNING) < 0) {
            inspection.add(inspection
                    .server()
                    .part(port.label())
                    .called("The " + name)
                    .finding(
                            left.compareTo(PROBLEM) < 0 ? FindingSeverity.PROBLEM : FindingSeverity.WARNING,
                            FindingKind.CERTIFICATE_EXPIRY,
                            left.isNegative() ? "has expired" : "expires in " + Phrases.time(left))
                    .because("Peers reject it after " + end + '.')
                    .remedy("Replace the certificate, and reload the configuration.")
                    .since(end.minus(WARNING)));
        }
    }
}
