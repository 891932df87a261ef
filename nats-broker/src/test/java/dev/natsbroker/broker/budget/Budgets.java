package dev.natsbroker.broker.budget;

import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The table of budgets, and the comparison with it. */
final class Budgets {
    private static final Path FILE = Path.of("src/test/budgets.txt");

    private final List<String> problems = new ArrayList<>();
    private final int processors;

    /** Beyond two processors the budgets are multiplied by the factors of their row, and a figure may be far below. */
    Budgets(int processors) {
        this.processors = processors;
    }

    /** Prints the figures of a scenario, and notes each that is above its budget or far below it. */
    void compare(String scenario, Map<Figure, Double> figures) throws IOException {
        String[] row = rowOf(scenario);
        String[] factors = rowOf("factor for " + processors + " processors");
        figures.forEach((figure, value) -> {
            double budget =
                    Double.parseDouble(row[1 + figure.ordinal()]) * Double.parseDouble(factors[1 + figure.ordinal()]);
            String finding = String.format(
                    Locale.ROOT,
                    "%s, %d processors: %.2f %s, with a budget of %s",
                    scenario,
                    processors,
                    value,
                    figure.unit,
                    budget);
            System.out.println(finding);
            if (value > budget) {
                problems.add(finding + ". Remove the new cost (" + figure.hint + "), or raise the budget in " + FILE
                        + " and say why in the commit.");
            } else if (processors == 2 && figure.isFarBelow(value, budget)) {
                problems.add(finding + ". Keep the gain: lower the budget in " + FILE + " to a little above that.");
            }
        });
    }

    void assertKept() {
        if (!problems.isEmpty()) {
            fail(String.join("\n", problems));
        }
    }

    private static String[] rowOf(String scenario) throws IOException {
        return Files.readAllLines(FILE).stream()
                .map(line -> line.split(" {2,}"))
                .filter(row -> row[0].equals(scenario))
                .findFirst()
                .orElseThrow(() -> new AssertionError(FILE + " has no row for " + scenario + ": add one"));
    }
}
