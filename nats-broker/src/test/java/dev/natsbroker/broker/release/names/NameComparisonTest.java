package dev.natsbroker.broker.release.names;

import static dev.natsbroker.broker.release.names.Use.SENT;
import static dev.natsbroker.broker.release.names.Use.STORED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.WireName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NameComparisonTest {

    private record Released(long group, long term) {}

    private record Renamed(long groupId, long term) {}

    @Test
    void shouldAcceptAnotherClassAnotherOrderAndNewMembers() {
        record Grown(long term, String reason, long group) {}

        assertThat(problems(Released.class, Grown.class)).isEmpty();
    }

    @Test
    void shouldAskForJsonNameOnARenamedComponent() {
        record Mended(@JsonName("group") long groupId, long term) {}

        assertOne(problems(Released.class, Renamed.class), "NameComparisonTest.Renamed", "@JsonName(\"group\")");
        assertThat(problems(Released.class, Mended.class)).isEmpty();
    }

    @Test
    void shouldNameAProblemOnceWithAllItsPaths() {
        record Before(List<Released> all, Map<Long, Released> byId) {}
        record After(List<Renamed> all, Map<Long, Renamed> byId) {}

        assertOne(problems(Before.class, After.class), "Paths: note.all[].group note.byId{}.group");
    }

    @Test
    void shouldRejectAnotherType() {
        record Text(String group, long term) {}
        record Narrow(int group, long term) {}

        assertOne(problems(Released.class, Text.class), "'group'", "released as 'long' and is now 'String'");
        assertOne(problems(Released.class, Narrow.class), "'group'", "released as 'long' and is now 'int'");
    }

    @Test
    void shouldNotNameTheMembersOfWhatIsGoneOrHasAnotherType() {
        record Before(Released position) {}
        record Changed(long position) {}
        record Removed() {}

        assertOne(problems(Before.class, Changed.class), "released as 'object' and is now 'long'");
        assertOne(problems(Before.class, Removed.class), "lost the released member 'position'", "retired.txt");
    }

    @Test
    void shouldRejectARenamedConstantUnlessItKeepsItsText() {
        enum Before {
            UP
        }
        enum After {
            ONLINE
        }
        enum Mended {
            ONLINE;

            @Override
            public String toString() {
                return "UP";
            }
        }

        assertOne(problems(Before.class, After.class), "lost the released constant 'UP'", "toString()");
        assertThat(problems(Before.class, Mended.class)).isEmpty();
    }

    @Test
    void shouldRejectAnotherFirstConstantWhereThatIsTheDefault() {
        enum Before implements WireName {
            FILE,
            MEMORY
        }
        enum After implements WireName {
            MEMORY,
            FILE
        }

        assertOne(problems(Before.class, After.class), "'enum, first file' and is now 'enum, first memory'");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "step")
    private sealed interface Step {
        record Begin(long at) implements Step {}
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "step")
    private sealed interface RenamedStep {
        record Start(long at) implements RenamedStep {}
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "step")
    private sealed interface MendedStep {
        @JsonTypeName("Begin")
        record Start(@JsonProperty("at") long position) implements MendedStep {}
    }

    @Test
    void shouldRejectARenamedSubtypeUnlessItKeepsItsTag() {
        CurrentNames released = ofJackson(Step.class);

        assertOne(problems(released, ofJackson(RenamedStep.class)), "@JsonTypeName(\"Begin\")");
        assertThat(problems(released, ofJackson(MendedStep.class))).isEmpty();
    }

    @Test
    void shouldRejectARenamedCallAndAnotherResponse() {
        CurrentNames released = call("hand-over", Boolean.class);

        assertOne(problems(released, call("transfer", Boolean.class)), "call 'hand-over' is gone", "its old name");
        assertOne(problems(released, call("hand-over", Long.class)), "'Boolean' and is now 'Long'");
    }

    @Test
    void shouldKeepWhatIsStoredForEverAndWhatIsSentForOneRelease() {
        assertOne(problemsTwoReleasesLater(STORED), "@JsonName(\"group\")");
        assertThat(problemsTwoReleasesLater(SENT)).isEmpty();
    }

    @Test
    void shouldKeepAStoredDocumentStored() {
        assertOne(problems(note(STORED, Released.class), note(SENT, Released.class)), "keep it as stored");
    }

    @Test
    void shouldAcceptTheLossOfARetiredNameAndOfNoOther() {
        CurrentNames released = call("copy", Released.class);
        CurrentNames later = call("copy-all", Released.class);

        assertThat(problems(released, later, "call:copy nobody asks")).isEmpty();
        assertOne(problems(later, call("other", Long.class), "# call:copy-all a comment", ""), "'copy-all' is gone");
        assertThat(problems(later, call("other", Long.class), "call:copy only a prefix"))
                .anyMatch(problem -> problem.contains("'copy-all' is gone"))
                .anyMatch(problem -> problem.contains("'call:copy' is in retired.txt, but in no release"));
    }

    @Test
    void shouldRejectARetiredNameThatComesBack() {
        CurrentNames names = note(STORED, Released.class);

        assertOne(problems(names, names, "note.group was never read"), "'note.group'", "choose another name");
    }

    @Test
    void shouldRequireAReasonToRetireAName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RetiredNames.parse(List.of("note.group ")))
                .withMessageContaining("no reason for note.group");
    }

    private static void assertOne(List<String> problems, String... parts) {
        assertThat(problems).hasSize(1);
        assertThat(problems.get(0)).contains(parts);
    }

    private static List<String> problemsTwoReleasesLater(Use use) {
        CurrentNames current = note(use, Renamed.class);
        List<ReleasedNames> releases = List.of(
                new ReleasedNames("1.0.0", note(use, Released.class).all()), new ReleasedNames("2.0.0", current.all()));
        return new NameComparison(current, releases, new RetiredNames(List.of())).problems();
    }

    private static List<String> problems(Class<?> released, Class<?> current) {
        return problems(note(STORED, released), note(STORED, current));
    }

    private static List<String> problems(CurrentNames released, CurrentNames current, String... retired) {
        List<ReleasedNames> releases = List.of(new ReleasedNames("1.0.0", released.all()));
        return new NameComparison(current, releases, RetiredNames.parse(List.of(retired))).problems();
    }

    private static CurrentNames note(Use use, Class<?> type) {
        return new CurrentNames(List.of(new Root(use, "note", type, Format.JAVA_JSON)));
    }

    private static CurrentNames ofJackson(Class<?> type) {
        return new CurrentNames(List.of(new Root(SENT, "step", type, Format.JACKSON)));
    }

    private static CurrentNames call(String name, Class<?> response) {
        return new CurrentNames(EngineRoots.of(new Call<>(name, Released.class, response)));
    }
}
