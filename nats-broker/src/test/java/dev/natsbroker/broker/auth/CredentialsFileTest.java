package dev.natsbroker.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsFileTest {

    private static final String JWT = "eyJhbGc.eyJzdWI.c2ln-";
    private static final String SEED = "SU" + "A".repeat(56);
    private static final String TEXT = """
            # Zo\u00eb, earlier eyJa.b.c
            -----BEGIN NATS USER JWT-----
            %s
            ------END NATS USER JWT------

            -----BEGIN USER NKEY SEED-----
            %s
            ------END USER NKEY SEED------
            """.formatted(JWT, SEED);

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "windows-1252", "UTF-16", "UTF-16LE", "x-UTF-16LE-BOM"})
    void shouldReadAnyEncoding(String encoding, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("user.creds"), TEXT, Charset.forName(encoding));

        assertThat(CredentialsFile.parse(CredentialsFile.textOf(file))).isEqualTo(new CredentialsFile(JWT, SEED));
    }

    @Test
    void shouldReadWhatEditorsMakeOfTheLines() {
        List<String> texts = List.of(
                TEXT.replace("\n", " \r\n"),
                TEXT.replace("\n", "\r"),
                TEXT.replace("\n", " "),
                TEXT.indent(4),
                TEXT.replace(".eyJ", "\n.eyJ"),
                SEED + '\n' + JWT);

        assertThat(texts).map(CredentialsFile::parse).containsOnly(new CredentialsFile(JWT, SEED));
    }

    @Test
    void shouldSayWhatIsMissing() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CredentialsFile.parse(SEED))
                .withMessageContaining("no user JWT");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CredentialsFile.parse(TEXT.replace(SEED, SEED.substring(0, 50))))
                .withMessageContaining("no user seed");
    }
}
