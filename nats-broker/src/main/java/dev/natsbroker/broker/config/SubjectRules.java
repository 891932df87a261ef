package dev.natsbroker.broker.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Allowed and denied subjects; deny takes precedence over allow.
 *
 * <p>For subscriptions an entry may be {@code "subject queue"}, which applies to that queue group only.
 *
 * @param allow allowed subjects; null for everything. An empty list also means everything and is normalized to null.
 * @param deny denied subjects
 */
public record SubjectRules(@Nullable List<String> allow, List<String> deny) {

    private static final SubjectRules ALLOW_ALL = new SubjectRules(null, List.of());

    /** Copies the lists. */
    public SubjectRules {
        allow = allow == null || allow.isEmpty() ? null : List.copyOf(allow);
        deny = List.copyOf(deny);
    }

    /** No restriction. */
    public static SubjectRules allowAll() {
        return ALLOW_ALL;
    }

    /** Allows only the given subjects. */
    public static SubjectRules allow(String... subjects) {
        return new SubjectRules(List.of(subjects), List.of());
    }

    /** Allows everything except the given subjects. */
    public static SubjectRules deny(String... subjects) {
        return new SubjectRules(null, List.of(subjects));
    }
}
