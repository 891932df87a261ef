package dev.natsbroker.broker.release.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedNamesFileTest {

    private static final List<Name> NAMES =
            List.of(new Name(Use.STORED, "note.group", "unsigned long"), new Name(Use.SENT, "call:echo", "call"));

    @Test
    void shouldReadTheListsInTheOrderOfTheirReleases(@TempDir Path folder) throws IOException {
        ReleasedNames earlier = new ReleasedNames("0.9.0", NAMES);
        ReleasedNames later = new ReleasedNames("0.10.0", NAMES);

        later.writeTo(folder);
        earlier.writeTo(folder);

        assertThat(ReleasedNames.readAll(folder)).containsExactly(earlier, later);
    }

    @Test
    void shouldRejectAnEditedList(@TempDir Path folder) throws IOException {
        new ReleasedNames("1.0.0", NAMES).writeTo(folder);
        Path file = folder.resolve("1.0.0.txt");

        Files.writeString(file, Files.readString(file).replace("group", "groupId"));

        assertThatIllegalStateException()
                .isThrownBy(() -> ReleasedNames.readAll(folder))
                .withMessageContaining("1.0.0.txt has been edited");
    }

    @Test
    void shouldNotReplaceAList(@TempDir Path folder) throws IOException {
        new ReleasedNames("1.0.0", NAMES).writeTo(folder);

        assertThatIllegalStateException()
                .isThrownBy(() -> new ReleasedNames("1.0.0", List.of()).writeTo(folder))
                .withMessageContaining("is not replaced");
    }

    @Test
    void shouldWriteAListOnlyForARelease(@TempDir Path folder) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ReleasedNames("1.0.0-SNAPSHOT", NAMES).writeTo(folder))
                .withMessageContaining("is not a release");
    }
}
