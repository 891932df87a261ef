package dev.natsbroker.app.upgrade.released;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import dev.natsbroker.app.upgrade.released.Outcome.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the tests of one module of a release say about today's code.
 *
 * @param areOnlyChanged whether only the changed tests have run, of which most may no longer link
 */
record Verdict(List<Outcome> outcomes, Excuses excuses, boolean areOnlyChanged) {
    private static final int DETAIL_LENGTH_MAX = 300;

    boolean passed() {
        return objections().isEmpty() && needlessExcuses().isEmpty() && !provesLittle();
    }

    /** The counts, and then what needs attention. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("%d ran, %d objected, %d excused, %d no longer link, %d skipped"
                .formatted(
                        ran(),
                        objections().size(),
                        count(Kind.FAILED) - objections().size(),
                        count(Kind.UNLINKED),
                        count(Kind.SKIPPED)));
        of(Kind.UNLINKED)
                .collect(groupingBy(Outcome::detail, TreeMap::new, counting()))
                .forEach((link, tests) -> lines.add("  not linked (" + tests + "): " + shortened(link)));
        objections().forEach(each -> lines.add("  OBJECTS " + each.test() + ": " + shortened(each.detail())));
        needlessExcuses().forEach(test -> lines.add("  NEEDLESS EXCUSE " + test + " passes: remove its line"));
        if (provesLittle()) {
            lines.add("  MOST TESTS NO LONGER LINK: keep a bridge for what their fixtures use");
        }
        return lines;
    }

    private List<Outcome> objections() {
        return of(Kind.FAILED).filter(each -> !excuses.cover(each)).toList();
    }

    /** These would hide the next failure of their tests. */
    private List<String> needlessExcuses() {
        Set<String> failed = of(Kind.FAILED).map(Outcome::test).collect(toSet());
        return of(Kind.PASSED)
                .filter(each -> excuses.expectFailureOf(each) && !failed.contains(each.test()))
                .map(Outcome::test)
                .distinct()
                .toList();
    }

    private boolean provesLittle() {
        return !areOnlyChanged && count(Kind.UNLINKED) > ran();
    }

    private long ran() {
        return count(Kind.PASSED) + count(Kind.FAILED);
    }

    private long count(Kind kind) {
        return of(kind).count();
    }

    private Stream<Outcome> of(Kind kind) {
        return outcomes.stream().filter(each -> each.kind() == kind);
    }

    private static String shortened(String detail) {
        String line = detail.strip().replaceAll("\\s+", " ");
        return line.length() <= DETAIL_LENGTH_MAX ? line : line.substring(0, DETAIL_LENGTH_MAX) + "...";
    }
}
