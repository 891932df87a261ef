package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.subject.Subjects;

/**
 * Which dead letters are redriven, and how fast.
 *
 * @param filter their subjects
 * @param from the first sequence
 * @param to the last sequence
 * @param rate messages per second; 0 for no limit
 * @param unverified the original subjects for which consumers take dead letters that they cannot verify; empty for none
 */
public record RedriveSelection(String filter, long from, long to, long rate, String unverified) {
    RedriveSelection upTo(long last) {
        return new RedriveSelection(filter, from, Math.min(to, last), rate, unverified);
    }

    boolean trusts(String subject) {
        return !unverified.isEmpty() && Subjects.isValid(subject) && Subjects.covers(unverified, subject);
    }
}
