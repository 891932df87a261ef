package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.fuzz.FuzzTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Base64;
import java.util.stream.Stream;

/** DER, and the change that is made to a client's certificate before anything has verified it. */
public final class DerTarget implements FuzzTarget {

    private static final int CONSTRUCTED = 0x20;

    @Override
    public Stream<byte[]> seeds() throws IOException {
        return Stream.of(contentOf("nameless.pem"), contentOf("server-ec.pem"), contentOf("server-ed25519.pem"));
    }

    /** The first block of a PEM file. */
    static byte[] contentOf(String file) throws IOException {
        return Base64.getMimeDecoder()
                .decode(Files.readString(TlsFiles.path(file)).split("-----")[2]);
    }

    @Override
    public boolean accepts(byte[] input) {
        byte[] unmarked = CriticalName.removeFromSigned(input);
        assertThat(unmarked.length).isLessThanOrEqualTo(input.length);
        byte[] marked = CriticalName.addTo(input);
        if (marked != null) {
            assertThat(CriticalName.removeFrom(marked).length).isLessThan(marked.length);
        }
        try {
            checkEncoding(Der.parse(input));
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static void checkEncoding(Der element) {
        assertThat(Der.parse(element.encode()).content()).isEqualTo(element.content());
        if ((element.tag() & CONSTRUCTED) != 0) {
            element.parts().forEach(DerTarget::checkEncoding);
        }
    }
}
