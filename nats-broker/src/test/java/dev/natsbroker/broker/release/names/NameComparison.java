package dev.natsbroker.broker.release.names;

import dev.natsbroker.broker.release.names.CurrentNames.Found;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Says what today's code no longer reads of what the releases have written, and how to mend that. */
final class NameComparison {

    private static final String OR_RETIRE =
            " If it is dropped on purpose, add each path with a reason to " + RetiredNames.FILE + ".";

    private final CurrentNames current;
    private final List<ReleasedNames> releases;
    private final RetiredNames retired;

    /** @param releases the oldest first */
    NameComparison(CurrentNames current, List<ReleasedNames> releases, RetiredNames retired) {
        this.current = current;
        this.releases = releases;
        this.retired = retired;
    }

    /** A record can be part of many documents, so each problem is named once, with all the paths that have it. */
    List<String> problems() {
        Map<String, Set<String>> pathsByProblem = new LinkedHashMap<>();
        for (Name name : promised()) {
            for (String problem : problemsOf(name)) {
                pathsByProblem.computeIfAbsent(problem, none -> new TreeSet<>()).add(name.path());
            }
        }
        List<String> problems = new ArrayList<>();
        pathsByProblem.forEach((problem, paths) -> problems.add(problem + " Paths: " + String.join(" ", paths)));
        retired.paths().forEach(path -> problems.addAll(problemsOfRetired(path)));
        return problems;
    }

    /** A release opens the stores of all earlier ones, and forms a cluster only with the last. */
    private List<Name> promised() {
        ReleasedNames last = releases.get(releases.size() - 1);
        return releases.stream()
                .flatMap(release ->
                        release.names().stream().filter(name -> name.use() == Use.STORED || release.equals(last)))
                .filter(name -> !retired.contains(name))
                .distinct()
                .toList();
    }

    private List<String> problemsOf(Name released) {
        Found now = current.find(released.path());
        Found parent = current.find(released.parent());
        if (now == null) {
            return problemsOfMissing(released, parent);
        } else if (!now.name().type().equals(released.type())) {
            return List.of(changed(released, now, parent));
        } else if (released.parent().isEmpty()
                && released.use() == Use.STORED
                && now.name().use() == Use.SENT) {
            return List.of("A release has stored '" + released.path() + "': keep it as stored in EngineRoots.");
        }
        return List.of();
    }

    /** What is within something that is missing or has another type is no problem of its own. */
    private List<String> problemsOfMissing(Name released, @Nullable Found parent) {
        if (released.parent().isEmpty()) {
            return List.of(missingRoot(released) + OR_RETIRE);
        }
        return parent != null && isReleased(parent.name()) ? List.of(missing(released, parent) + OR_RETIRE) : List.of();
    }

    private boolean isReleased(Name name) {
        return released()
                .anyMatch(other ->
                        other.path().equals(name.path()) && other.type().equals(name.type()));
    }

    private Stream<Name> released() {
        return releases.stream().flatMap(release -> release.names().stream());
    }

    private static String missingRoot(Name released) {
        return released.path().startsWith(EngineRoots.CALL)
                ? "The released call '" + released.path().substring(EngineRoots.CALL.length())
                        + "' is gone, and the last release still makes it: give the Call its old name."
                : "The released document '" + released.path() + "' is gone: give it its old name in EngineRoots.";
    }

    private static String missing(Name released, Found parent) {
        String owner = nameOf(parent.type());
        String name = released.step().replaceAll("[.=<>]", "");
        return switch (released.step().charAt(0)) {
            case '=' ->
                owner + " has lost the released constant '" + name + "', so a document with it cannot be read."
                        + " If you renamed it, undo that (@JsonName is only for components), or let toString(), or"
                        + " wireName() of a WireName, return \"" + name + "\".";
            case '<' ->
                owner + " has lost the released subtype '" + name + "'. If you renamed it, put @JsonTypeName(\"" + name
                        + "\") on it.";
            default ->
                owner + " has lost the released member '" + name + "', so its value is dropped without an error."
                        + " If you renamed the component, put " + parent.format().annotation + "(\"" + name
                        + "\") on it.";
        };
    }

    private static String changed(Name released, Found now, @Nullable Found parent) {
        String subject = parent == null || !released.step().startsWith(".")
                ? "'" + released.path() + "'"
                : "The member '" + released.step().substring(1) + "' of " + nameOf(parent.type());
        return subject + " was released as '" + released.type() + "' and is now '"
                + now.name().type()
                + "', so an old value is misread or rejected. Keep the released type; for another type, add a member"
                + " or call with a new name.";
    }

    private List<String> problemsOfRetired(String path) {
        if (current.find(path) != null) {
            return List.of("'" + path + "' is in " + RetiredNames.FILE + " and in use, so an old value could get a new"
                    + " meaning: choose another name.");
        } else if (released().noneMatch(name -> name.path().equals(path))) {
            return List.of("'" + path + "' is in " + RetiredNames.FILE + ", but in no release: correct or remove it.");
        }
        return List.of();
    }

    private static String nameOf(Class<?> type) {
        return type.getName().replaceAll(".*\\.", "").replace('$', '.');
    }
}
