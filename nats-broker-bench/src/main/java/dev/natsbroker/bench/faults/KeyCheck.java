package dev.natsbroker.bench.faults;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that the operations on one key are linearizable. Revisions give the order of the writes, so no search is needed: each write needs a
 * linearization point that is not before that of the previous write, and is consistent with all operations that observed either. The history
 * must end with a read.
 */
final class KeyCheck {
    private final Map<String, KeyCall> writesByValue = new HashMap<>();
    private final Map<Long, List<KeyCall>> witnessesByRevision = new TreeMap<>();
    private final Map<Long, List<KeyCall>> refusalsByExpected = new HashMap<>();
    private final List<String> found = new ArrayList<>();
    private long present;
    private long moment = Long.MIN_VALUE;

    private KeyCheck() {}

    static List<String> violations(Collection<KeyCall> history) {
        KeyCheck check = new KeyCheck();
        history.forEach(check::add);
        check.witnessesByRevision.forEach(check::advance);
        check.refusalsOfPresent()
                .forEach(call -> check.found.add("refused although its revision was never replaced: " + call));
        return check.found;
    }

    private void add(KeyCall call) {
        KeyCall.Kind kind = call.kind();
        if (kind == KeyCall.Kind.WRITTEN || kind == KeyCall.Kind.IN_DOUBT) {
            writesByValue.put(call.value(), call);
        }
        if (kind == KeyCall.Kind.WRITTEN || kind == KeyCall.Kind.READ) {
            witnessesByRevision
                    .computeIfAbsent(call.revision(), any -> new ArrayList<>())
                    .add(call);
        }
        if (kind == KeyCall.Kind.REFUSED) {
            refusalsByExpected
                    .computeIfAbsent(call.expected(), any -> new ArrayList<>())
                    .add(call);
        }
    }

    private List<KeyCall> refusalsOfPresent() {
        return refusalsByExpected.getOrDefault(present, List.of());
    }

    private void advance(long revision, List<KeyCall> witnesses) {
        if (revision != 0) {
            placeWrite(revision, witnesses);
            Stream.concat(witnesses.stream(), refusalsOfPresent().stream())
                    .filter(call -> call.endNanos() < moment)
                    .findFirst()
                    .ifPresent(call -> found.add("revision " + present + " or an older one was in force at " + moment
                            + ", after the end of " + call));
        }
        present = revision;
        witnesses.forEach(call -> moment = Math.max(moment, call.beginNanos()));
    }

    private void placeWrite(long revision, List<KeyCall> witnesses) {
        List<String> values = witnesses.stream().map(KeyCall::value).distinct().toList();
        KeyCall write = writesByValue.get(values.get(0));
        if (values.size() > 1) {
            found.add("revision " + revision + " has several values: " + values);
        } else if (write == null) {
            found.add("revision " + revision + " has a value that was refused or never sent: " + values);
        } else if (write.expected() != present) {
            found.add("revision " + revision + " follows " + present + ", but its write expected " + write.expected());
        } else {
            moment = Math.max(moment, write.beginNanos());
        }
    }
}
