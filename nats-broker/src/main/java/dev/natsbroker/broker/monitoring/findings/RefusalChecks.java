package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.monitoring.refusals.RecentRefusals;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes findings of what the server has refused lately: one for each cause, account, stream and consumer. */
record RefusalChecks(Inspection inspection) {
    /** Fewer may be a typing error or a port scan. */
    private static final int REPEATED = 10;

    private static final int PARTIES_SHOWN = 3;

    /** Longer than an election, or the restart of a service. */
    private static final int LASTING_SECONDS = 60;

    private static final int UNANSWERED_IN_ROW = 1_000;

    /** Refusals a second: more than the clients behind one address cause by chance. */
    private static final int OFTEN = 10;

    /** Refusals a second: more than polling causes. */
    private static final int BUSY_LOOP = 100;

    private static final Set<FindingKind> OF_STORAGE = EnumSet.of(
            FindingKind.DISK_SPACE,
            FindingKind.SERVER_STORAGE,
            FindingKind.ACCOUNT_STORAGE,
            FindingKind.STORE_FAILED,
            FindingKind.STREAM_FAILED,
            FindingKind.JETSTREAM_IMPAIRED);

    /** Which refusals of a party count, and how docs/reference/refusals.md says that. */
    record Condition(String text, Predicate<RecentRefusals> test) {
        static final Condition ANY = new Condition("", any -> true);

        Condition or(Condition other) {
            return new Condition(text + ", or " + other.text, test.or(other.test));
        }

        Condition ofOneParty() {
            return new Condition(text + " for one client ID", test.and(RefusalChecks::isOfOneParty));
        }
    }

    record Rule(FindingKind kind, int countMin, boolean isOutage, Condition counts) {
        static Rule once(FindingKind kind) {
            return new Rule(kind, 1, false, Condition.ANY);
        }

        static Rule repeated(FindingKind kind) {
            return new Rule(kind, REPEATED, false, Condition.ANY);
        }

        /** For a cause that is part of normal operation, unless one party meets it all the time. */
        static Rule when(FindingKind kind, Condition isAbnormal) {
            return new Rule(kind, 1, false, isAbnormal);
        }

        static Rule outage(FindingKind kind) {
            return new Rule(kind, 1, true, Condition.ANY);
        }
    }

    /** Null for what is the subject of another check. */
    static @Nullable Rule ruleOf(RefusalCause cause) {
        return switch (cause) {
            case CONNECTION_LIMIT, HANDSHAKE_RATE -> Rule.once(FindingKind.CONNECTIONS_REFUSED);
            case OUT_OF_DESCRIPTORS, ACCEPT_FAILED -> Rule.outage(FindingKind.CONNECTIONS_REFUSED);
            case PROTOCOL_VIOLATION, LINK_REJECTED -> Rule.repeated(FindingKind.CONNECTIONS_REFUSED);
            case HANDSHAKE_FAILED -> Rule.repeated(FindingKind.HANDSHAKES_FAILING);
            case LOGIN_REJECTED, LOGIN_UNDECIDED -> Rule.repeated(FindingKind.LOGINS_FAILING);
            case ACCOUNT_EXPIRED, ACCOUNT_NOT_LOADED -> Rule.once(FindingKind.ACCOUNT_UNAVAILABLE);
            case AUTH_CALLOUT_ABSENT -> Rule.outage(FindingKind.AUTH_CALLOUT_FAILING);
            case AUTH_CALLOUT_FAILED -> Rule.repeated(FindingKind.AUTH_CALLOUT_FAILING);
            case HEAP_LIMIT -> Rule.once(FindingKind.REQUESTS_REFUSED);
            case SLOW_CONSUMER -> Rule.once(FindingKind.CLIENT_DROPPED);
            case PUBLISH_DENIED, SUBSCRIPTION_DENIED, DELIVERY_DENIED, INDIRECT_PUBLISH_DENIED ->
                Rule.once(FindingKind.PERMISSION_DENIED);
            case MESSAGE_TOO_LARGE, TOO_LARGE_FOR_LINK, MQTT_MESSAGE_UNFIT -> Rule.once(FindingKind.PAYLOAD_TOO_LARGE);
            case STREAM_FULL, STORAGE_LIMIT, STREAM_BUSY, PUBLISH_LOST, STORE_FAILED, MESSAGE_INVALID, IMPORT_LOOP ->
                Rule.once(FindingKind.MESSAGES_REFUSED);
            case INVALID_SUBJECT, SUBSCRIPTION_LIMIT, REQUEST_LIMIT, REQUEST_DROPPED, MQTT_LIMIT ->
                Rule.once(FindingKind.REQUESTS_REFUSED);
            case REQUEST_FAILED, MQTT_STORE_FAILED -> Rule.repeated(FindingKind.REQUESTS_REFUSED);
            case READ_FAILED -> Rule.outage(FindingKind.STREAM_FAILED);
            case REPLICATION_DROPPED -> Rule.repeated(FindingKind.INTERNAL_ERROR);
            case INTERNAL_ERROR -> Rule.once(FindingKind.INTERNAL_ERROR);
            case NO_RESPONDERS ->
                Rule.when(FindingKind.MESSAGES_REFUSED, lasting(1).or(inRow(UNANSWERED_IN_ROW)));
            case CLIENT_REPLACED ->
                Rule.when(FindingKind.CONNECTIONS_REFUSED, inRow(REPEATED).ofOneParty());
            case SCHEDULE_FAILED -> Rule.repeated(FindingKind.MESSAGES_REFUSED);
            case STREAM_UNAVAILABLE -> Rule.when(FindingKind.MESSAGES_REFUSED, lasting(1));
            case REQUEST_UNAVAILABLE, TRACE_DROPPED -> Rule.when(FindingKind.REQUESTS_REFUSED, lasting(1));
            case LOGIN_TIMEOUT, CREDENTIALS_ENDED -> Rule.when(FindingKind.LOGINS_FAILING, lasting(OFTEN));
            case STALE_CONNECTION -> Rule.when(FindingKind.CLIENT_DROPPED, lasting(OFTEN));
            case MQTT_MESSAGE_EXPIRED -> Rule.when(FindingKind.MESSAGES_REFUSED, lasting(OFTEN));
            case CONDITION_NOT_MET -> Rule.when(FindingKind.MESSAGES_REFUSED, lasting(BUSY_LOOP));
            case REQUEST_DECLINED, CONSOLE_DENIED -> Rule.when(FindingKind.REQUESTS_REFUSED, lasting(BUSY_LOOP));
            case HANDSHAKE_ABANDONED -> Rule.when(FindingKind.HANDSHAKES_FAILING, lasting(BUSY_LOOP));
            case RELOAD_REJECTED, NOT_LOADED, MQTT_QUEUE_FULL, MESSAGE_MISSED, MESSAGE_GIVEN_UP -> null;
        };
    }

    private static Condition lasting(int perSecond) {
        return new Condition(
                perSecond == 1 ? "sustained" : "sustained, at " + perSecond + " a second",
                recent -> recent.streak().seconds() >= LASTING_SECONDS
                        && recent.streak().count()
                                >= perSecond * recent.streak().seconds());
    }

    private static Condition inRow(int count) {
        return new Condition(count + " in a row", recent -> recent.streak().count() >= count);
    }

    /** The parties for which there was no room are counted together. */
    private static boolean isOfOneParty(RecentRefusals recent) {
        return !recent.last().party().isEmpty();
    }

    void run() {
        for (RefusalCause cause : RefusalCause.values()) {
            Rule rule = ruleOf(cause);
            if (rule != null) {
                inspection.view().refusals().recent(cause).stream()
                        .filter(rule.counts().test())
                        .collect(Collectors.groupingBy(recent -> about(recent.last())))
                        .forEach((about, recent) -> judge(rule, about, recent));
            }
        }
    }

    private Affected about(Refusal refusal) {
        String server = inspection.view().serverName();
        Affected about;
        if (!refusal.consumer().isEmpty()) {
            about = Affected.consumer(refusal.account(), refusal.stream(), refusal.consumer());
        } else if (!refusal.stream().isEmpty()) {
            about = Affected.stream(refusal.account(), refusal.stream());
        } else {
            about = Affected.account(refusal.account()).called("Server " + server);
        }
        return about.on(server).part(refusal.cause().label());
    }

    /** @param recent of each party, with the latest last */
    private void judge(Rule rule, Affected about, List<RecentRefusals> recent) {
        long count = recent.stream().mapToLong(RecentRefusals::count).sum();
        if (count < rule.countMin() || isExplained(recent.get(0).last())) {
            return;
        }
        RecentRefusals latest = recent.get(recent.size() - 1);
        Refusal last = latest.last();
        boolean isOngoing = inspection.isOngoing(latest.lastAt());
        FindingSeverity severity = rule.isOutage() && isOngoing ? FindingSeverity.PROBLEM : FindingSeverity.WARNING;
        inspection.add(about.via(count == 1 ? last.connection() : 0)
                .finding(severity, rule.kind(), last.cause().describe(count))
                .because(partiesOf(recent)
                        + (count == 1 ? "The error was: " : "The last error was: ")
                        + last.text()
                        + '.')
                .remedy(last.cause().remedy())
                .last(latest.lastAt())
                .since(recent.stream()
                        .map(RecentRefusals::firstAt)
                        .min(Comparator.naturalOrder())
                        .orElseThrow()));
    }

    /** While a store is full or has failed, that is the finding. The refusals remain one when it has passed. */
    private boolean isExplained(Refusal refusal) {
        boolean isOfStorage =
                refusal.cause() == RefusalCause.STORAGE_LIMIT || refusal.cause() == RefusalCause.STORE_FAILED;
        return isOfStorage
                && inspection.hasFound(finding -> finding.severity() == FindingSeverity.PROBLEM
                        && OF_STORAGE.contains(finding.kind())
                        && List.of("", refusal.account())
                                .contains(finding.about().account()));
    }

    private static String partiesOf(List<RecentRefusals> recent) {
        List<String> parties = recent.stream()
                .sorted(Comparator.comparingLong(RecentRefusals::count).reversed())
                .map(each -> each.last().party())
                .filter(party -> !party.isEmpty())
                .toList();
        if (parties.isEmpty()) {
            return "";
        }
        int shown = Math.min(parties.size(), PARTIES_SHOWN);
        return "This concerns " + String.join(", ", parties.subList(0, shown))
                + (shown < recent.size() ? " and others. " : ". ");
    }
}
