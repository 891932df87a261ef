package dev.natsbroker.broker.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.fuzz.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * An OCSP response, or the data of one, which the issuer then signs. The certificate names no responder, so the JDK has nobody to ask.
 */
public final class OcspTarget implements FuzzTarget {

    private static final int WHOLE = 0;
    private static final int DATA = 1;
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Der START = new Der(0x18, "20250101000000Z".getBytes(UTF_8));
    private static final Der END = new Der(0x18, "20510101000000Z".getBytes(UTF_8));
    private static final Der SHA256_WITH_RSA = sequence(identifier("2a864886f70d01010b"), new Der(0x05, new byte[0]));
    private static final Der BASIC_RESPONSE = identifier("2b0601050507300101");

    private final Signature signature = Signature.getInstance("SHA256withRSA");
    private final X509Certificate issuer = certificate(DerTarget.contentOf("server-rsa.pem"));
    private final Der name = Der.parse(issuer.getSubjectX500Principal().getEncoded());
    private final IssuedCertificate link;

    public OcspTarget() throws GeneralSecurityException, IOException {
        signature.initSign(KeyFactory.getInstance("RSA")
                .generatePrivate(new PKCS8EncodedKeySpec(DerTarget.contentOf("server-rsa-key.pem"))));
        Der client = sequence(
                new Der(0x02, new byte[] {7}),
                SHA256_WITH_RSA,
                name,
                sequence(START, END),
                Der.parse(new X500Principal("CN=client").getEncoded()),
                Der.parse(issuer.getPublicKey().getEncoded()));
        link = new IssuedCertificate(certificate(signed(client)), issuer);
    }

    @Override
    public Stream<byte[]> seeds() throws GeneralSecurityException {
        byte[] revoked = data(Der.of(0xA1, List.of(START)));
        return Stream.of(
                FuzzTarget.inMode(WHOLE, response(revoked)),
                FuzzTarget.inMode(DATA, revoked),
                FuzzTarget.inMode(DATA, data(new Der(0x80, new byte[0]))),
                FuzzTarget.inMode(DATA, data(new Der(0x82, new byte[0]))));
    }

    @Override
    public boolean accepts(byte[] input) throws GeneralSecurityException {
        boolean isWhole = (input[0] & 1) == WHOLE;
        byte[] bytes = isWhole ? FuzzTarget.rest(input) : response(FuzzTarget.rest(input));
        try {
            OcspResponse response = OcspResponse.read(bytes, link, NOW);
            if (isWhole) {
                assertThat(response.status())
                        .as("the only status whose signature the fuzzer has")
                        .isEqualTo(OcspResponse.Status.REVOKED);
            }
            return response.isCurrent(NOW, Duration.ofSeconds(30), Duration.ofHours(1));
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private byte[] data(Der status) {
        Der request = Der.parse(link.request()).parts().get(0);
        Der id = request.parts().get(0).parts().get(0).parts().get(0);
        return sequence(
                        Der.of(0xA1, List.of(name)),
                        START,
                        sequence(sequence(id, status, START, Der.of(0xA0, List.of(END)))))
                .content();
    }

    private byte[] response(byte[] data) throws GeneralSecurityException {
        Der basic = sequence(BASIC_RESPONSE, new Der(0x04, signed(new Der(Der.SEQUENCE, data))));
        return sequence(new Der(0x0A, new byte[1]), Der.of(0xA0, List.of(basic)))
                .encode();
    }

    private byte[] signed(Der data) throws GeneralSecurityException {
        signature.update(data.encode());
        return sequence(data, SHA256_WITH_RSA, new Der(0x03, FuzzTarget.join(new byte[1], signature.sign())))
                .encode();
    }

    private static X509Certificate certificate(byte[] bytes) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes));
    }

    private static Der identifier(String hex) {
        return new Der(Der.OBJECT_IDENTIFIER, HexFormat.of().parseHex(hex));
    }

    private static Der sequence(Der... parts) {
        return Der.of(Der.SEQUENCE, List.of(parts));
    }
}
