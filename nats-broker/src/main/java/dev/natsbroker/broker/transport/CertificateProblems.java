package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.auth.CertificateNames;
import dev.natsbroker.broker.text.GoQuote;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Says which certificate of a peer is rejected, and why. The reasons begin with the words of nats-server. */
final class CertificateProblems {
    private static final String FAILED = "tls: failed to verify certificate: ";
    private static final String OUT_OF_DATE =
            FAILED + "x509: certificate has expired or is not yet valid: current time ";

    private CertificateProblems() {}

    /** Which certificate of the chain has expired; null if none has. */
    static @Nullable String ofExpiry(List<X509Certificate> chain, Instant now) {
        for (X509Certificate certificate : chain) {
            Instant end = certificate.getNotAfter().toInstant();
            if (now.isAfter(end)) {
                return naming(certificate, OUT_OF_DATE + now + " is after " + end);
            }
        }
        return null;
    }

    /** Explains why a trust manager has rejected a chain, which is not empty. */
    static String of(CertificateException rejection, List<X509Certificate> chain, Instant now) {
        for (X509Certificate certificate : chain) {
            Instant start = certificate.getNotBefore().toInstant();
            if (now.isBefore(start)) {
                return naming(certificate, OUT_OF_DATE + now + " is before " + start);
            }
        }
        String reason = rejection.getCause() instanceof CertPathBuilderException
                ? "x509: certificate signed by unknown authority"
                : rejection.getMessage();
        return Objects.requireNonNullElse(ofExpiry(chain, now), naming(chain.get(0), FAILED + reason));
    }

    /** Says that a certificate is not for {@code expected}. */
    static String ofOtherHost(X509Certificate certificate, String expected) {
        List<String> hosts = CertificateNames.hostsOf(certificate);
        String valid = hosts.isEmpty()
                ? "is not valid for any names, but wanted to match "
                : "is valid for " + GoQuote.quote(String.join(", ", hosts)) + ", not ";
        return naming(certificate, FAILED + "x509: certificate " + valid + expected);
    }

    /** The problem, followed by what identifies the certificate. Its names are the peer's choice, so they are quoted. */
    static String naming(X509Certificate certificate, String problem) {
        return problem + " (certificate "
                + GoQuote.quote(certificate.getSubjectX500Principal().getName()) + ", serial number "
                + certificate.getSerialNumber().toString(16) + ", issued by "
                + GoQuote.quote(certificate.getIssuerX500Principal().getName()) + ")";
    }
}
