package dev.natsbroker.app.training;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;

/**
 * Self-signed certificates (RFC 5280, 4.1) for the training run. They are made on the spot, so that no private key is distributed. The JDK has no
 * API for that, and a cache that was trained with Bouncy Castle adds two fifths to the processor time of a start that does not need it.
 */
enum TrainingCertificate {
    EC(256, "SHA256withECDSA", "300a06082a8648ce3d040302"),
    RSA(2048, "SHA256withRSA", "300d06092a864886f70d01010b0500");

    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int UTC_TIME = 0x17;
    private static final int SEQUENCE = 0x30;
    private static final int VERSION = 0xA0;
    private static final int EXTENSIONS = 0xA3;

    /** The extension with the subject alternative name 127.0.0.1, which a route verifies. */
    private static final String LOOPBACK_NAME_HEX = "300f0603551d110408300687047f000001";

    private final int keyBits;
    private final String signatureAlgorithm;
    /** The DER encoding of the signature's AlgorithmIdentifier. */
    private final String identifierHex;

    TrainingCertificate(int keyBits, String signatureAlgorithm, String identifierHex) {
        this.keyBits = keyBits;
        this.signatureAlgorithm = signatureAlgorithm;
        this.identifierHex = identifierHex;
    }

    /** Writes a PEM file with a new certificate and its key, and returns its path. */
    Path writeTo(Path folder) throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(name());
        generator.initialize(keyBits);
        KeyPair keys = generator.generateKeyPair();
        return Files.writeString(
                folder.resolve(name() + ".pem"),
                pem("CERTIFICATE", certificate(keys))
                        + pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    }

    private byte[] certificate(KeyPair keys) throws GeneralSecurityException {
        byte[] algorithm = HexFormat.of().parseHex(identifierHex);
        byte[] name = new X500Principal("CN=training").getEncoded();
        byte[] validity = der(SEQUENCE, time("700101000000Z"), time("491231235959Z"));
        byte[] signed = der(
                SEQUENCE,
                der(VERSION, der(INTEGER, new byte[] {2})),
                der(INTEGER, new byte[] {1}),
                algorithm,
                name,
                validity,
                name,
                keys.getPublic().getEncoded(),
                der(EXTENSIONS, der(SEQUENCE, HexFormat.of().parseHex(LOOPBACK_NAME_HEX))));
        Signature signature = Signature.getInstance(signatureAlgorithm);
        signature.initSign(keys.getPrivate());
        signature.update(signed);
        return der(SEQUENCE, signed, algorithm, der(BIT_STRING, new byte[] {0}, signature.sign()));
    }

    private static byte[] time(String text) {
        return der(UTC_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Encodes a value of less than 64 KiB. */
    private static byte[] der(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.write(tag);
        if (content.size() > 0xFF) {
            value.write(0x82);
            value.write(content.size() >> 8);
        } else if (content.size() > 0x7F) {
            value.write(0x81);
        }
        value.write(content.size());
        value.writeBytes(content.toByteArray());
        return value.toByteArray();
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(type, Base64.getMimeEncoder().encodeToString(content));
    }
}
