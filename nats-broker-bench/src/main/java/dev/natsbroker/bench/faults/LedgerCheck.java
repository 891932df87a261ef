package dev.natsbroker.bench.faults;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that each replica has every acknowledged message exactly once and at its sequence, has no message that was never sent, and equals the
 * other replicas.
 */
final class LedgerCheck {
    private LedgerCheck() {}

    static List<String> violations(Set<String> sent, List<Stored> acknowledged, Map<String, List<Stored>> replicas) {
        List<String> found = new ArrayList<>();
        String first = Collections.min(replicas.keySet());
        replicas.forEach((server, messages) -> {
            Set<Stored> held = new HashSet<>(messages);
            acknowledged.stream()
                    .filter(message -> !held.contains(message))
                    .forEach(message -> found.add(server + " lacks the acknowledged " + show(message)));
            Set<String> seen = new HashSet<>();
            for (Stored message : messages) {
                if (!sent.contains(message.text())) {
                    found.add(server + " has the unsent " + show(message));
                } else if (!seen.add(message.text())) {
                    found.add(server + " repeats " + show(message));
                }
            }
            if (!messages.equals(replicas.get(first))) {
                found.add(server + " differs from " + first);
            }
        });
        return found;
    }

    /** Finds the messages that are stored before one that their publisher sent earlier. */
    static List<String> outOfOrder(List<Stored> inOrderOfCalls) {
        List<String> found = new ArrayList<>();
        for (int i = 1; i < inOrderOfCalls.size(); i++) {
            Stored earlier = inOrderOfCalls.get(i - 1);
            Stored later = inOrderOfCalls.get(i);
            if (later.sequence() <= earlier.sequence()) {
                found.add(show(later) + " has overtaken " + show(earlier));
            }
        }
        return found;
    }

    private static String show(Stored message) {
        return message.text().strip() + " at " + message.sequence();
    }
}
