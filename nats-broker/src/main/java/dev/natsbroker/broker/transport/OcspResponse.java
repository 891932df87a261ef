package dev.natsbroker.broker.transport;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXRevocationChecker;
import java.security.cert.TrustAnchor;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An OCSP response for one certificate. The JDK verifies it, but does not tell its times. A server that staples reads one while it starts,
 * which Bouncy Castle {@linkplain Der would slow}.
 *
 * @param status the revocation status
 * @param from the time at which the status is known to be correct (thisUpdate)
 * @param until the time of the next update (nextUpdate); null if the response has none
 */
record OcspResponse(Status status, Instant from, @Nullable Instant until) {
    enum Status {
        GOOD,
        REVOKED,
        UNKNOWN
    }

    /** The JDK's message for a response that is valid but has the status unknown. */
    private static final String AUTHENTIC_BUT_UNKNOWN = "Certificate's revocation status is unknown";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMddHHmmssX");
    private static final int CONTEXT_0 = 0xA0;
    /** After the certificate's id and its status. */
    private static final int FROM = 2;

    private static final int UNTIL = 3;
    /** After the algorithm and two hashes. */
    private static final int SERIAL_NUMBER = 3;

    /**
     * Parses a response, which is trusted only if the issuer or its delegated responder has signed it.
     *
     * @param now the current time, which must be neither before the response nor long after it
     * @throws GeneralSecurityException if it is not a trustworthy response for {@code link}
     */
    static OcspResponse read(byte[] bytes, IssuedCertificate link, Instant now) throws GeneralSecurityException {
        try {
            Status status = authenticStatus(bytes, link, now);
            List<Der> single = answerAbout(link.certificate().getSerialNumber(), bytes);
            Der end = single.size() > UNTIL ? single.get(UNTIL) : null;
            return new OcspResponse(
                    status,
                    time(single.get(FROM)),
                    end == null || end.tag() != CONTEXT_0 ? null : time(Der.parse(end.content())));
        } catch (RuntimeException e) { // the JDK's parser throws these too, before it has checked the signature
            throw new GeneralSecurityException("the response is malformed: " + e.getMessage(), e);
        }
    }

    /** Delegates the verification of the response to the JDK. */
    private static Status authenticStatus(byte[] bytes, IssuedCertificate link, Instant now)
            throws GeneralSecurityException {
        CertPathValidator validator = CertPathValidator.getInstance("PKIX");
        PKIXRevocationChecker checker = (PKIXRevocationChecker) validator.getRevocationChecker();
        checker.setOptions(
                EnumSet.of(PKIXRevocationChecker.Option.ONLY_END_ENTITY, PKIXRevocationChecker.Option.NO_FALLBACK));
        checker.setOcspResponses(Map.of(link.certificate(), bytes));
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(link.issuer(), null)));
        parameters.addCertPathChecker(checker);
        parameters.setDate(Date.from(now));
        NamelessCertificates.accept(parameters);
        try {
            validator.validate(
                    CertificateFactory.getInstance("X.509").generateCertPath(List.of(link.certificate())), parameters);
            return Status.GOOD;
        } catch (CertPathValidatorException e) {
            if (e.getReason() == BasicReason.REVOKED) {
                return Status.REVOKED;
            }
            if (AUTHENTIC_BUT_UNKNOWN.equals(e.getMessage())) {
                return Status.UNKNOWN;
            }
            throw e;
        }
    }

    /** The fields of the single response for the certificate with this serial number, as nested in RFC 6960. */
    private static List<Der> answerAbout(BigInteger serialNumber, byte[] bytes) {
        Der wrapped = Der.parse(Der.parse(bytes).parts().get(1).content());
        Der basic = Der.parse(wrapped.parts().get(1).content());
        for (Der part : basic.parts().get(0).parts()) {
            if (part.tag() == Der.SEQUENCE) {
                return part.parts().stream()
                        .map(Der::parts)
                        .filter(answer -> new BigInteger(
                                        answer.get(0).parts().get(SERIAL_NUMBER).content())
                                .equals(serialNumber))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("the response is for other certificates"));
            }
        }
        throw new IllegalArgumentException("it answers nothing");
    }

    private static Instant time(Der time) {
        return TIME.parse(new String(time.content(), StandardCharsets.US_ASCII), Instant::from);
    }

    /** Whether the response is currently valid. */
    boolean isCurrent(Instant now, Duration clockSkew, Duration lifeWithoutEnd) {
        Instant end = until == null ? from.plus(lifeWithoutEnd) : until;
        return !from.isAfter(now.plus(clockSkew)) && !end.isBefore(now.minus(clockSkew));
    }
}
