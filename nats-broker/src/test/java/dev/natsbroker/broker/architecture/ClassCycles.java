package dev.natsbroker.broker.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the sets of top-level classes in which each depends on all others, directly or not. A nested class counts as its top-level class. */
final class ClassCycles {

    private ClassCycles() {}

    static Set<Set<String>> of(JavaClasses classes) {
        Map<String, Set<String>> uses = new HashMap<>();
        for (JavaClass type : classes) {
            Set<String> used = uses.computeIfAbsent(topLevelOf(type), name -> new HashSet<>());
            type.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(target -> target.getPackageName().equals(type.getPackageName())) // packages have no cycles
                    .forEach(target -> used.add(topLevelOf(target)));
        }
        Map<String, Set<String>> reaches = new HashMap<>();
        uses.keySet().forEach(name -> reaches.put(name, reachableFrom(name, uses)));
        Set<Set<String>> cycles = new HashSet<>();
        reaches.forEach((name, reached) -> cycles.add(reached.stream()
                .filter(other -> reaches.getOrDefault(other, Set.of()).contains(name))
                .collect(Collectors.toCollection(TreeSet::new))));
        cycles.removeIf(cycle -> cycle.size() < 2);
        return cycles;
    }

    private static Set<String> reachableFrom(String start, Map<String, Set<String>> uses) {
        Set<String> reached = new HashSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            uses.getOrDefault(open.pop(), Set.of()).stream()
                    .filter(reached::add)
                    .forEach(open::push);
        }
        return reached;
    }

    private static String topLevelOf(JavaClass type) {
        return type.getEnclosingClass().map(ClassCycles::topLevelOf).orElse(type.getSimpleName());
    }
}
