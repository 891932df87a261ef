package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The compiled publish and subscribe permissions of a user. Deny takes precedence over allow; without an allow list, all subjects are allowed.
 * Immutable, shared by the connections of the user. Clients, devices and leaf nodes are judged by the permissions {@linkplain #in in their account}.
 *
 * @see <a href="https://docs.nats.io/running-a-nats-service/configuration/securing_nats/authorization">Authorization</a>
 */
public final class Permissions {
    /** Allows nothing. */
    public static final Permissions NONE =
            new Permissions(new PermissionOptions(SubjectRules.deny(">"), SubjectRules.deny(">"), null));

    private final PermissionOptions options;
    private final @Nullable SubjectFilters publishAllow;
    private final SubjectFilters publishDeny;
    private final @Nullable SubjectFilters subscribeAllow;
    private final SubjectFilters subscribeDeny;
    private final @Nullable ResponseOptions responses;
    private final boolean deniesOrdinarySubjects;
    private final boolean maySubscribeToAll;
    private final @Nullable SubjectAliases aliases;

    /** The subscribe deny entries that hold even against an allow entry that spells out a domain: for a client, all of them. */
    private final SubjectFilters strictDeny;

    private Permissions(PermissionOptions options) {
        this.options = options;
        SubjectRules publish = options.publish();
        SubjectRules subscribe = options.subscribe();
        this.responses = options.responses() == null ? null : withDefaults(options.responses());
        if (publish.allow() != null) {
            this.publishAllow = SubjectFilters.ofSubjects(publish.allow());
        } else {
            // a user with response permissions may publish nothing else unless it is explicitly allowed
            this.publishAllow = responses == null ? null : SubjectFilters.NONE;
        }
        this.publishDeny = SubjectFilters.ofSubjects(ImpliedDenials.addedTo(publish.deny()));
        List<String> allowed = subscribe.allow();
        this.subscribeAllow = allowed == null ? null : SubjectFilters.ofSubjectsAndQueues(allowed);
        this.subscribeDeny = SubjectFilters.ofSubjectsAndQueues(ImpliedDenials.addedTo(subscribe.deny()));
        this.deniesOrdinarySubjects = !CalloutSubjects.ALL.containsAll(subscribe.deny());
        this.maySubscribeToAll = !deniesOrdinarySubjects && (allowed == null || allowed.contains(">"));
        this.aliases = null;
        this.strictDeny = subscribeDeny;
    }

    private Permissions(Permissions compiled, SubjectAliases aliases, SubjectFilters strictDeny) {
        this.options = compiled.options;
        this.publishAllow = compiled.publishAllow;
        this.publishDeny = compiled.publishDeny;
        this.subscribeAllow = compiled.subscribeAllow;
        this.subscribeDeny = compiled.subscribeDeny;
        this.responses = compiled.responses;
        this.deniesOrdinarySubjects = compiled.deniesOrdinarySubjects;
        this.maySubscribeToAll = compiled.maySubscribeToAll;
        this.aliases = aliases;
        this.strictDeny = strictDeny;
    }

    /** These permissions in an account, where the deny lists also hold for its aliases. */
    public Permissions in(SubjectAliases ofAccount) {
        return publishDeny.isEmpty() && subscribeDeny.isEmpty()
                ? this
                : new Permissions(this, ofAccount, subscribeDeny);
    }

    /**
     * The same for one direction of a leaf node connection. There, an allow entry that spells out a domain wins over a deny entry without it, unless
     * that entry is {@code strict}.
     */
    public Permissions ofLeafNodeIn(SubjectAliases ofAccount, List<String> strict) {
        return new Permissions(this, ofAccount, SubjectFilters.ofSubjectsAndQueues(ImpliedDenials.addedTo(strict)));
    }

    /**
     * Compiles the permissions.
     *
     * @throws IllegalArgumentException when an entry is not a subject, or in a subscribe list a subject and a queue
     */
    public static Permissions of(PermissionOptions options) {
        return new Permissions(options);
    }

    /** Restricts the {@code granted} permissions (null: unrestricted) by the subjects that {@code refused} denies. */
    public static Permissions without(@Nullable Permissions granted, PermissionOptions refused) {
        PermissionOptions before = granted == null ? PermissionOptions.allowAll() : granted.options;
        return new Permissions(new PermissionOptions(
                without(before.publish(), refused.publish().deny()),
                without(before.subscribe(), refused.subscribe().deny()),
                before.responses()));
    }

    private static SubjectRules without(SubjectRules before, List<String> denied) {
        List<String> all = new ArrayList<>(before.deny());
        all.addAll(denied);
        return new SubjectRules(before.allow(), all);
    }

    /** Whether both permissions are equivalent; null is unrestricted. */
    public static boolean areSame(@Nullable Permissions one, @Nullable Permissions other) {
        return one == other || one != null && other != null && one.options.equals(other.options);
    }

    /** The options from which the permissions were compiled. */
    public PermissionOptions options() {
        return options;
    }

    /** Whether the user may publish to this subject, not counting response permissions. */
    public boolean mayPublish(byte[] b, int off, int len) {
        return mayPublishAsNamed(b, off, len) && !deniesPublishingAsAlias(b, off, len);
    }

    /** The part of {@link #mayPublish} that never changes, and so can be cached. */
    public boolean mayPublishAsNamed(byte[] b, int off, int len) {
        return (publishAllow == null || publishAllow.matches(b, off, len)) && !publishDeny.matches(b, off, len);
    }

    /** The part of {@link #mayPublish} that changes with the account's streams. */
    public boolean deniesPublishingAsAlias(byte[] b, int off, int len) {
        return isAliasOf(publishDeny, b, off, len, null);
    }

    /** An addition to the report of a denied publish, with the entry that denies it under another name; empty if there is none. */
    public String explainPublishing(byte[] b, int off, int len) {
        return explain(options.publish(), publishDeny, b, off, len);
    }

    /** Like {@link #explainPublishing}, for the subscribe deny list. */
    public String explainReceiving(byte[] b, int off, int len) {
        return explain(options.subscribe(), subscribeDeny, b, off, len);
    }

    private String explain(SubjectRules rules, SubjectFilters denied, byte[] b, int off, int len) {
        boolean isMatched = denied.matches(b, off, len);
        boolean hasOtherName = isMatched ? ImpliedDenials.mayCover(b, off, len) : isAliasOf(denied, b, off, len, null);
        if (!hasOtherName) {
            return "";
        }
        for (String entry : rules.deny()) {
            SubjectFilters ofEntry = SubjectFilters.ofSubjectsAndQueues(ImpliedDenials.addedTo(List.of(entry)));
            if (isMatched ? ofEntry.matches(b, off, len) : isAliasOf(ofEntry, b, off, len, null)) {
                return ": the deny entry " + Subjects.quote(entry) + " covers it";
            }
        }
        return "";
    }

    /** Whether a subject is denied that the server maps by itself, because it names the server's domain. */
    public boolean deniesPublishingToDomain(byte[] b, int off, int len) {
        return aliases != null && aliases.isOfDomain(b, off, len) && publishDeny.matches(b, off, len);
    }

    /**
     * Whether the user may subscribe. A wildcard subscription is rejected if a deny entry covers all of it; if an entry covers only a part,
     * {@link #mayReceive} filters the messages.
     */
    public boolean maySubscribe(byte[] subject, byte @Nullable [] queue) {
        int length = subject.length;
        return isAllowed(subject, queue)
                && !deniesAllOf(subject, queue)
                && !(isAliasOf(subscribeDeny, subject, 0, length, queue) && Subjects.isLiteral(subject, 0, length));
    }

    /** Whether another server's subscription can get any message. Its client knows nothing of these permissions, so it may be wider than they are. */
    public boolean maySubscribeToPartOf(byte[] subject, byte @Nullable [] queue) {
        if (deniesAllOf(subject, queue)) {
            return false;
        }
        return subscribeAllow == null
                || isAllowed(subject, queue)
                || (subscribeAllow.collides(subject, queue)
                        && (queue == null
                                || QueueNames.isOfServers(queue)
                                || !subscribeAllow.namesOnlyOtherQueues(subject, queue)));
    }

    /** Whether such a subscription gets a message on this subject. */
    public boolean mayForward(byte[] b, int off, int len, byte @Nullable [] queue) {
        return (subscribeAllow == null || subscribeAllow.matches(b, off, len, queue)) && !isDenied(b, off, len, queue);
    }

    /** Whether the lists admit this subject, if only for some queue group. Aliases do not count. */
    public boolean mayForwardAsNamed(byte[] b, int off, int len) {
        return (subscribeAllow == null
                        || subscribeAllow.matches(b, off, len)
                        || subscribeAllow.hasQueueFor(b, off, len))
                && !subscribeDeny.matches(b, off, len);
    }

    /** Whether the user may subscribe to this literal subject, without a queue. */
    public boolean maySubscribeTo(byte[] b, int off, int len) {
        return mayForward(b, off, len, null);
    }

    /** Whether the user may publish to every subject that matches a valid filter. */
    public boolean mayPublishToAll(byte[] filter) {
        return (publishAllow == null || publishAllow.covers(filter)) && !deniesPublishing(filter);
    }

    /** Whether the deny list for publishing has any subject that matches a valid filter. */
    public boolean deniesPublishing(byte[] filter) {
        List<String> behind = aliases == null ? List.of() : aliases.behind(new String(filter, StandardCharsets.UTF_8));
        return publishDeny.collides(filter, null)
                || behind.stream().anyMatch(each -> publishDeny.collides(each.getBytes(StandardCharsets.UTF_8), null));
    }

    /** Whether the user may update every stream, in this domain or in one that the allow list names. */
    public boolean managesStreams() {
        Stream<String> domains = Objects.requireNonNullElse(options.publish().allow(), List.<String>of()).stream()
                .filter(entry -> Subjects.covers("$JS.*.API.>", entry))
                .map(entry -> entry.split("\\.", -1)[1]);
        return Stream.concat(Stream.of("$JS"), domains.map("$JS."::concat))
                .map(prefix -> (prefix + ".API.STREAM.UPDATE.*").getBytes(StandardCharsets.UTF_8))
                .anyMatch(this::mayPublishToAll);
    }

    /** Whether the user may subscribe to every subject that matches a valid filter, if only in some queue group. */
    public boolean maySubscribeToAll(byte[] filter) {
        return (subscribeAllow == null || subscribeAllow.coversInSomeQueue(filter))
                && !subscribeDeny.collides(filter, null);
    }

    /** Whether the user may subscribe to every subject, apart from the {@link CalloutSubjects}. */
    public boolean maySubscribeToAll() {
        return maySubscribeToAll;
    }

    /** Whether an entry of the allow list for publishing that does not begin with a wildcard covers this subject. */
    public boolean namesForPublishing(byte[] b, int off, int len) {
        return names(options.publish().allow(), b, off, len);
    }

    /** Like {@link #namesForPublishing}, for subscribing; the queues of the entries do not count. */
    public boolean namesForSubscribing(byte[] b, int off, int len) {
        return names(options.subscribe().allow(), b, off, len);
    }

    private static boolean names(@Nullable List<String> allowed, byte[] b, int off, int len) {
        return allowed != null
                && allowed.stream()
                        .map(String::strip)
                        .filter(entry -> !entry.startsWith("*") && !entry.startsWith(">"))
                        .map(entry -> entry.split("\\s", 2)[0].getBytes(StandardCharsets.UTF_8))
                        .anyMatch(entry -> Subjects.covers(entry, 0, entry.length, b, off, len));
    }

    /** Whether any message may have to be filtered at delivery. */
    public boolean hasSubscribeDeny() {
        return !subscribeDeny.isEmpty();
    }

    /** Whether the subscribe deny list has more than the {@link CalloutSubjects}, which even otherwise unrestricted users have there. */
    public boolean deniesOrdinarySubjects() {
        return deniesOrdinarySubjects;
    }

    /** Whether messages of this subscription may have to be filtered at delivery. */
    public boolean filtersDelivery(byte[] subject, byte @Nullable [] queue) {
        return subscribeDeny.collides(subject, queue);
    }

    /** Whether a message on this subject may be delivered to a subscription of the user with this queue. */
    public boolean mayReceive(byte[] b, int off, int len, byte @Nullable [] queue) {
        return !isDenied(b, off, len, queue);
    }

    /** Whether MQTT stores under this subject the message of a topic that the user may not receive. */
    public boolean deniesTopic(byte[] b, int off, int len) {
        return SubjectAliases.isOfTopic(b, off, len) && isAliasOf(subscribeDeny, b, off, len, null);
    }

    /** The permission to respond to requests, see {@link ResponsePermits}; null for none. */
    public @Nullable ResponseOptions responses() {
        return responses;
    }

    private boolean isAllowed(byte[] subject, byte @Nullable [] queue) {
        if (subscribeAllow == null) {
            return true;
        }
        // an entry that names queues for the subject governs all queue subscriptions to it
        if (queue != null && subscribeAllow.hasQueueFor(subject, 0, subject.length)) {
            return subscribeAllow.coversQueue(subject, queue);
        }
        return subscribeAllow.covers(subject);
    }

    private boolean deniesAllOf(byte[] subject, byte @Nullable [] queue) {
        return subscribeDeny.covers(subject) || (queue != null && subscribeDeny.coversQueue(subject, queue));
    }

    private boolean isDenied(byte[] b, int off, int len, byte @Nullable [] queue) {
        return subscribeDeny.matches(b, off, len, queue)
                || isAliasOf(allowsByDomain(b, off, len) ? strictDeny : subscribeDeny, b, off, len, queue);
    }

    private boolean allowsByDomain(byte[] b, int off, int len) {
        return subscribeAllow != null
                && aliases != null
                && aliases.isOfDomain(b, off, len)
                && subscribeAllow.coversByDomain(b, off, len);
    }

    private boolean isAliasOf(SubjectFilters denied, byte[] b, int off, int len, byte @Nullable [] queue) {
        return aliases != null && !denied.isEmpty() && aliases.standsForAny(denied, b, off, len, queue);
    }

    private static ResponseOptions withDefaults(ResponseOptions options) {
        ResponseOptions defaults = ResponseOptions.DEFAULT;
        int max = options.maxMessages() == 0 ? defaults.maxMessages() : options.maxMessages();
        Duration expires = options.expires().isZero() ? defaults.expires() : options.expires();
        return new ResponseOptions(max, expires);
    }
}
