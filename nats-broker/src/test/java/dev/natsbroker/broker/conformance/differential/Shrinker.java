package dev.natsbroker.broker.conformance.differential;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Reduces a failing scenario until it passes without any one of its operations, or any one detail of them. */
final class Shrinker {
    private final Predicate<List<Operation>> fails;
    private List<Operation> shortest;

    private Shrinker(List<Operation> scenario, Predicate<List<Operation>> fails) {
        this.shortest = scenario;
        this.fails = fails;
    }

    static List<Operation> shrink(List<Operation> scenario, Predicate<List<Operation>> fails) {
        Shrinker shrinker = new Shrinker(scenario, fails);
        List<Operation> before;
        do {
            before = shrinker.shortest;
            shrinker.dropOperations();
            shrinker.dropDetails();
        } while (!shrinker.shortest.equals(before));
        return before;
    }

    private void dropOperations() {
        for (int size = Math.max(1, shortest.size() / 2); size > 0; size /= 2) {
            for (int end = shortest.size(); end >= size; end -= size) {
                List<Operation> shorter = Operation.without(shortest, end - size, end);
                if (fails.test(shorter)) {
                    shortest = shorter;
                }
            }
        }
    }

    private void dropDetails() {
        int index = 0;
        while (index < shortest.size()) {
            Optional<List<Operation>> simpler = simplerAt(index);
            if (simpler.isPresent()) {
                shortest = simpler.get();
            } else {
                index++;
            }
        }
    }

    private Optional<List<Operation>> simplerAt(int index) {
        return shortest
                .get(index)
                .simpler()
                .map(operation -> Operation.replaced(shortest, index, operation))
                .toList()
                .stream()
                .filter(fails)
                .findFirst();
    }
}
