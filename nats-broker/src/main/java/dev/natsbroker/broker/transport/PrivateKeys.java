package dev.natsbroker.broker.transport;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/**
 * Private keys from PEM blocks: PKCS#8 ({@code PRIVATE KEY}) as the JDK reads it, and the older forms PKCS#1
 * ({@code RSA PRIVATE KEY}) and SEC 1 ({@code EC PRIVATE KEY}), which need only be wrapped to become PKCS#8. The JDK does not
 * read those, and Bouncy Castle {@linkplain Der would slow the start}.
 */
final class PrivateKeys {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

    private static final int OCTET_STRING = 0x04;
    /** The curve in a SEC 1 key: {@code parameters [0]}. */
    private static final int CONTEXT_0 = 0xA0;

    private static final Der VERSION_0 = new Der(0x02, new byte[] {0});
    /** rsaEncryption (1.2.840.113549.1.1.1) with its NULL parameters. */
    private static final Der RSA_ALGORITHM = new Der(
            Der.SEQUENCE,
            new byte[] {0x06, 9, 0x2A, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xF7, 0x0D, 1, 1, 1, 0x05, 0});
    /** id-ecPublicKey (1.2.840.10045.2.1); the curve follows. */
    private static final Der EC_PUBLIC_KEY =
            new Der(Der.OBJECT_IDENTIFIER, new byte[] {0x2A, (byte) 0x86, 0x48, (byte) 0xCE, 0x3D, 2, 1});

    private PrivateKeys() {}

    /** @throws TlsSetupException if the block holds no key that the JDK can use */
    static PrivateKey parse(PemFile.Block block, Path path) {
        if (block.encrypted()) {
            throw new TlsSetupException("tls: failed to parse private key: " + path
                    + " is encrypted with a password; give a key without one (openssl pkey -in " + path + " -out ...)");
        }
        byte[] pkcs8 = switch (block.type()) {
            case "RSA PRIVATE KEY" -> fromPkcs1(block.content());
            case "EC PRIVATE KEY" -> fromSec1(block.content(), path);
            default -> block.content();
        };
        return parsePkcs8(pkcs8, path);
    }

    private static PrivateKey parsePkcs8(byte[] pkcs8, Path path) {
        PKCS8EncodedKeySpec encoded = new PKCS8EncodedKeySpec(pkcs8);
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
            } catch (InvalidKeySpecException e) {
                // a key of another algorithm
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("The JDK has no " + algorithm, e);
            }
        }
        throw new TlsSetupException("tls: failed to parse private key: " + path + " contains no RSA, EC or Ed25519 key"
                + " (curves: P-256, P-384, P-521)");
    }

    static byte[] fromPkcs1(byte[] pkcs1) {
        return pkcs8(RSA_ALGORITHM, pkcs1);
    }

    private static byte[] fromSec1(byte[] sec1, Path path) {
        return pkcs8(Der.of(Der.SEQUENCE, List.of(EC_PUBLIC_KEY, curveOf(sec1, path))), sec1);
    }

    /** The identifier of the curve, which follows version and key. */
    private static Der curveOf(byte[] sec1, Path path) {
        try {
            for (Der part : Der.parse(sec1).parts()) {
                if (part.tag() == CONTEXT_0) {
                    return Der.parse(part.content());
                }
            }
        } catch (IllegalArgumentException e) {
            throw new TlsSetupException("tls: failed to parse private key: " + path + " is damaged", e);
        }
        throw new TlsSetupException("tls: failed to parse private key: " + path + " names no curve");
    }

    private static byte[] pkcs8(Der algorithm, byte[] key) {
        return Der.of(Der.SEQUENCE, List.of(VERSION_0, algorithm, new Der(OCTET_STRING, key)))
                .encode();
    }
}
