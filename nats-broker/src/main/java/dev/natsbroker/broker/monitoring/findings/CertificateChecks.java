package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.monitoring.LoadedTls;
import dev.natsbroker.broker.runtime.FileKinds;
import dev.natsbroker.broker.transport.Certificates;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

/** Checks the certificates that the ports and links use: when they expire, and whether their files have others. */
record CertificateChecks(Inspection inspection) {
    /** A file with more CAs is a public bundle, in which some always expire. */
    private static final int OWN_AUTHORITIES_MAX = 20;

    void run() {
        inspection.view().credentials().tls().forEach((use, tls) -> {
            tls.certificates().chains().forEach(chain -> chain.forEach(each -> presented(use, each)));
            authorities(use, tls.certificates());
            if (tls.options().keyMaterial() == null) {
                files(use, tls);
            }
        });
    }

    private void presented(String use, X509Certificate certificate) {
        Lifetime lifetime = Lifetime.of(certificate);
        Instant now = inspection.now().date();
        FindingSeverity severity = lifetime.severityAt(now);
        Affected about = about(use, "certificate", certificate);
        if (now.isBefore(lifetime.start())) {
            inspection.add(
                    about.problem(FindingKind.CERTIFICATE_EXPIRY, "is not valid yet")
                            .because("Peers reject " + nameOf(certificate) + " until " + lifetime.start() + '.')
                            .remedy(
                                    "Check the server's clock. If the clock is correct, replace the certificate, and reload the configuration."));
        } else if (severity != null) {
            inspection.add(about.finding(severity, FindingKind.CERTIFICATE_EXPIRY, lifetime.phraseAt(now))
                    .because("The certificate chain contains " + nameOf(certificate) + ", which peers reject after "
                            + lifetime.end() + '.')
                    .remedy("Replace the certificate, and reload the configuration.")
                    .since(lifetime.announced()));
        }
    }

    /** A CA is surely needed if it is the only one, or has issued the server's own certificate. Any other may be left from a rotation. */
    private void authorities(String use, Certificates certificates) {
        Map<X500Principal, X509Certificate> latest = certificates.authorities().stream()
                .collect(Collectors.toMap(
                        X509Certificate::getSubjectX500Principal,
                        authority -> authority,
                        BinaryOperator.maxBy(Comparator.comparing(X509Certificate::getNotAfter))));
        Set<X500Principal> issuers = certificates.chains().stream()
                .flatMap(List::stream)
                .map(X509Certificate::getIssuerX500Principal)
                .collect(Collectors.toSet());
        latest.forEach((name, authority) -> {
            boolean isNeeded = latest.size() == 1 || issuers.contains(name);
            if (isNeeded || latest.size() <= OWN_AUTHORITIES_MAX) {
                authority(use, authority, isNeeded);
            }
        });
    }

    private void authority(String use, X509Certificate authority, boolean isNeeded) {
        Lifetime lifetime = Lifetime.of(authority);
        Instant now = inspection.now().date();
        FindingSeverity severity = lifetime.severityAt(now);
        if (severity != null) {
            inspection.add(about(use, "CA", authority)
                    .finding(
                            isNeeded ? severity : FindingSeverity.WARNING,
                            FindingKind.CERTIFICATE_EXPIRY,
                            lifetime.phraseAt(now))
                    .because("The server trusts the CA " + nameOf(authority) + ", which is valid until "
                            + lifetime.end() + ". After that, peers with a certificate from this CA may be rejected.")
                    .remedy(
                            "Replace it in ca_file, or remove it if no peer has a certificate from this CA. Then reload the configuration.")
                    .since(lifetime.announced()));
        }
    }

    private void files(String use, LoadedTls tls) {
        List<Path> files = Certificates.filesOf(tls.options());
        if (files.stream().anyMatch(FileKinds::isPipe)) {
            return;
        }
        String problem = Certificates.problemOf(tls.options());
        boolean differs = problem != null || !Certificates.of(tls.options()).equals(tls.certificates());
        if (!differs || !ChangedFiles.areOverdue(inspection, files)) {
            return;
        }
        Affected about = inspection.server().part(use);
        inspection.add(
                problem == null
                        ? about.warning(
                                        FindingKind.CERTIFICATE_NOT_LOADED,
                                        "has not loaded its new " + use + " certificates")
                                .because(
                                        "The certificate files have changed on disk, but the server still uses the old certificates.")
                                .remedy(ConfigurationChecks.RELOAD)
                        : about.problem(FindingKind.CERTIFICATE_NOT_LOADED, "cannot load its " + use + " certificates")
                                .because(
                                        "The server still uses the old certificates, but the next start or reload will fail: "
                                                + problem + '.')
                                .remedy("Correct the files, and reload the configuration."));
    }

    /** A CA that is also in the chain is one finding. */
    private Affected about(String use, String what, X509Certificate certificate) {
        return inspection
                .server()
                .part(use
                        + '/'
                        + nameOf(certificate)
                        + '/'
                        + certificate.getSerialNumber().toString(16))
                .called("The " + use + ' ' + what + " of " + inspection.view().serverName());
    }

    private static String nameOf(X509Certificate certificate) {
        return '"' + certificate.getSubjectX500Principal().getName() + '"';
    }
}
