package dev.natsbroker.broker.transport;

import java.io.ByteArrayOutputStream;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.spec.AlgorithmParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the signature of a certificate to which the critical flag was added during parsing (see {@link NamelessCertificates}), against the
 * original bytes. Delegates to the JDK.
 */
final class UnmarkedSignature extends SignatureSpi {
    static final String PROVIDER = "NatsBrokerSignatures";

    private final String algorithm;
    private final ByteArrayOutputStream signed = new ByteArrayOutputStream();
    private @Nullable PublicKey key;
    private @Nullable AlgorithmParameterSpec parameters;

    private UnmarkedSignature(String algorithm) {
        this.algorithm = algorithm;
    }

    /** Provides all of the JDK's signature algorithms. Registered last, so that it is only used when requested by name. */
    static final class Source extends Provider {
        private static final long serialVersionUID = 1L;

        Source() {
            super(PROVIDER, "1", "verifies certificates that were read with a mark that they do not have");
            for (String algorithm : Security.getAlgorithms("Signature")) {
                putService(new Service(this, "Signature", algorithm, UnmarkedSignature.class.getName(), null, null) {
                    @Override
                    public Object newInstance(Object parameter) {
                        return new UnmarkedSignature(getAlgorithm());
                    }
                });
            }
        }
    }

    @Override
    protected void engineInitVerify(PublicKey publicKey) {
        key = publicKey;
        signed.reset();
    }

    @Override
    protected void engineSetParameter(AlgorithmParameterSpec newParameters) {
        parameters = newParameters;
    }

    @Override
    protected void engineUpdate(byte b) {
        signed.write(b);
    }

    @Override
    protected void engineUpdate(byte[] bytes, int offset, int length) {
        signed.write(bytes, offset, length);
    }

    @Override
    protected boolean engineVerify(byte[] signature) throws SignatureException {
        byte[] issued = CriticalName.removeFromSigned(signed.toByteArray());
        signed.reset();
        try {
            Signature jdk = Signature.getInstance(algorithm);
            if (parameters != null) {
                jdk.setParameter(parameters);
            }
            jdk.initVerify(key);
            jdk.update(issued);
            return jdk.verify(signature);
        } catch (NoSuchAlgorithmException | InvalidKeyException | InvalidAlgorithmParameterException e) {
            throw new SignatureException("The signature cannot be verified", e);
        }
    }

    @Override
    protected void engineInitSign(PrivateKey privateKey) throws InvalidKeyException {
        throw new InvalidKeyException("Only verification is supported");
    }

    @Override
    protected byte[] engineSign() throws SignatureException {
        throw new SignatureException("Only verification is supported");
    }

    @Override
    @Deprecated
    protected void engineSetParameter(String name, Object value) {
        throw new UnsupportedOperationException(name);
    }

    @Override
    @Deprecated
    protected @Nullable Object engineGetParameter(String name) {
        return null;
    }
}
