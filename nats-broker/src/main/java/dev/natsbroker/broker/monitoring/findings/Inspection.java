package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.VitalSigns;
import dev.natsbroker.broker.monitoring.refusals.RecentRefusals;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.vitals.ClockOffsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One run of the checks: whom it is for, and what it has found. Used by one thread. */
final class Inspection {
    /** The end of the remedy for a finding that lasts as long as its event {@linkplain #isRecent is recent}. */
    static final String ENDS_BY_ITSELF =
            " The finding ends " + RecentRefusals.PERIOD.toMinutes() + " minutes after the last such message.";

    private final BrokerView view;
    private final String account;
    private final Moment now;
    private final Duration clockOffset;
    private final Map<String, Finding> found = new LinkedHashMap<>();
    private final Silences silences = new Silences();
    private final PartitionGrouping partitions = new PartitionGrouping();

    /** @param account empty for the system, which sees everything */
    Inspection(BrokerView view, String account) {
        this.view = view;
        this.account = account;
        this.now = Moment.now(view.clients().clock());
        this.clockOffset = Objects.requireNonNullElse(new VitalSigns(view).clocks(), ClockOffsets.NONE)
                .own();
    }

    BrokerView view() {
        return view;
    }

    Moment now() {
        return now;
    }

    /** Converts a date of JetStream, which keeps the time of its cluster, to the clock of {@link #now}. */
    Instant local(Instant ofJetStream) {
        return ofJetStream.plus(clockOffset);
    }

    Affected server() {
        return Affected.server(view.serverName());
    }

    boolean isOfSystem() {
        return account.isEmpty();
    }

    boolean covers(String owner) {
        return isOfSystem() || account.equals(owner);
    }

    @Nullable
    Instant ago(@Nullable Duration elapsed) {
        return elapsed == null ? null : now.date().minus(elapsed);
    }

    boolean isRecent(@Nullable Instant event) {
        return event != null && Duration.between(event, now.date()).compareTo(RecentRefusals.PERIOD) < 0;
    }

    /** Whether events of this sort still happen. Only then are they a problem. */
    boolean isOngoing(Instant lastEvent) {
        return Duration.between(lastEvent, now.date()).compareTo(RecentRefusals.Streak.PAUSE) < 0;
    }

    /** Keeps the first finding about the same thing, and none that the account may not see. */
    void add(Finding finding) {
        if (covers(finding.about().account())) {
            found.putIfAbsent(finding.key(), isOfSystem() ? finding : finding.because(withoutPaths(finding.cause())));
        }
    }

    /** Causes quote errors, and where the store is, is not for an account to know. */
    private String withoutPaths(String text) {
        JetStreamView jetStream = view.jetStream();
        return jetStream == null
                ? text
                : text.replaceAll(
                        Pattern.quote(jetStream
                                        .engine()
                                        .options()
                                        .dataDirectory()
                                        .toString()) + "[^\\s:,)]*",
                        "the store");
    }

    /** Adds a finding of the system that keeps JetStream from serving its accounts. These learn of it without its details. */
    void addImpairment(Finding finding) {
        add(finding);
        JetStreamView jetStream = view.jetStream();
        if (!isOfSystem() && jetStream != null && jetStream.engine().account(account) != null) {
            add(Affected.account(account)
                    .on(view.serverName())
                    .called("JetStream")
                    .problem(FindingKind.JETSTREAM_IMPAIRED, "is impaired on server " + view.serverName())
                    .because("That server may refuse this account's messages or requests.")
                    .remedy("Contact the server's operator. The findings of the system account show the cause.")
                    .since(finding.since()));
        }
    }

    boolean hasFound(Predicate<Finding> wanted) {
        return found.values().stream().anyMatch(wanted);
    }

    /** Adds a finding of a symptom, unless one of its cause was added before. */
    void addIfUnexplained(Finding symptom) {
        if (!hasFound(known -> known.explains(symptom.about()))) {
            add(symptom);
        }
    }

    /** The kinds that streams and consumers silence, which apply when the run ends. */
    Silences silences() {
        return silences;
    }

    /** The partitions, whose findings are grouped when the run ends. */
    PartitionGrouping partitions() {
        return partitions;
    }

    /** Runs a check; if it fails, that is a finding, and the other checks still run. */
    void run(String what, Runnable check) {
        try {
            check.run();
        } catch (RuntimeException e) {
            skip(what, "The check has failed" + (isOfSystem() ? ": " + e : "") + '.');
        }
    }

    void skip(String what, String cause) {
        add(Affected.account(account)
                .on(view.serverName())
                .unchecked(what + " on " + view.serverName())
                .because(cause)
                .remedy("Run the check again. If the finding persists, check that server's log."));
    }

    /** The findings that count. */
    List<Finding> result() {
        return result(finding -> true);
    }

    /** Those of them that are wanted, which is asked for each partition. */
    List<Finding> result(Predicate<Finding> wanted) {
        return select(wanted.and(finding -> silences.reasonFor(finding) == null));
    }

    /** The findings that an operator has silenced. */
    List<Finding> silenced(Predicate<Finding> wanted) {
        return select(wanted.and(finding -> silences.reasonFor(finding) != null));
    }

    private List<Finding> select(Predicate<Finding> wanted) {
        return PartitionGrouping.grouped(
                all().stream().map(partitions::marked).filter(wanted).toList());
    }

    /** The findings in the order of display, each with the time since when it is known. */
    private List<Finding> all() {
        Map<String, String> accounts = new HashMap<>();
        found.forEach((key, finding) -> accounts.put(key, finding.about().account()));
        Map<String, Instant> firstSeen = view.findingHistory().firstSeen(accounts, this::covers, now);
        return found.values().stream()
                .map(finding -> finding.since() == null ? finding.since(firstSeen.get(finding.key())) : finding)
                .sorted(Finding.ORDER)
                .toList();
    }
}
