package dev.natsbroker.broker.release.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.natsbroker.broker.json.AlwaysGoJson;
import dev.natsbroker.broker.json.Inline;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.Unsigned;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CurrentNamesTest {

    @Test
    void shouldListTheNamesAsTheEncoderWritesThem() {
        @AlwaysGoJson
        record Config(long maxAgeNanos, @Unsigned List<Long> lostSeqs) {}
        record Flat(Set<String> serverTags) {}
        record Note(Config config, @Inline Flat flat) {}

        assertThat(namesOf(Note.class))
                .map(Name::toString)
                .containsExactly(
                        "stored note object",
                        "stored note.config object in a string",
                        "stored note.config.lost_seqs list",
                        "stored note.config.lost_seqs[] unsigned Long",
                        "stored note.config.max_age long",
                        "stored note.serverTags set",
                        "stored note.serverTags[] String");
    }

    @Test
    void shouldRejectATypeWhoseNamesItCannotKnow() {
        record Open(Object value) {}
        record Wild(List<?> value) {}
        record Tree(List<Tree> value) {}

        for (Class<?> type : List.of(Open.class, Wild.class, Tree.class)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> namesOf(type))
                    .withMessageContainingAll("Cannot list the names of", "at note.value");
        }
    }

    @Test
    void shouldRejectTwoMembersOfOneName() {
        record Twice(@JsonName("group") long id, long group) {}

        assertThatIllegalStateException()
                .isThrownBy(() -> namesOf(Twice.class))
                .withMessageContaining("Two things have the name note.group");
    }

    @Test
    void shouldRejectANameThatReadsAsTwoSteps() {
        record Dotted(@JsonName("group.id") long id) {}

        assertThatIllegalStateException()
                .isThrownBy(() -> namesOf(Dotted.class))
                .withMessageContaining("'group.id'");
    }

    private static List<Name> namesOf(Class<?> type) {
        return new CurrentNames(List.of(new Root(Use.STORED, "note", type, Format.JAVA_JSON))).all();
    }
}
