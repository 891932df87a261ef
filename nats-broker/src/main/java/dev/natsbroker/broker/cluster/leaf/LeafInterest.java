package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.InterestListener;
import dev.natsbroker.broker.cluster.InterestAnnouncer;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.MappingTable;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Announces the interest of an account over a leaf node connection. Owned by the connection's event loop. */
final class LeafInterest {
    /** The import group while the cluster's id is not known. It is not announced: beside the cluster's group, it would get each request too. */
    static final byte[] UNKNOWN_GROUP = {'?', ' '};

    private static final Predicate<Subscription> IMPORTS =
            subscription -> subscription.sink().isServiceImport();

    private final LeafPeer peer;
    private final OutboundLink link;
    private final Predicate<Subscription> announced;
    private final List<InterestListener> listeners = new ArrayList<>();
    private final Queue<BooleanSupplier> steps = new ArrayDeque<>(2);
    private byte @Nullable [] importGroup;
    /** The subjects of the service imports that were announced in the import group, with their counts. */
    private final Map<InterestKey, Integer> imports = new LinkedHashMap<>();
    /** What was announced for the sources of the account's mappings. */
    private Set<InterestKey> mapped = Set.of();

    /**
     * @param announced selects the subscriptions that the remote server learns of
     * @param importGroup the queue group of service imports; null to announce them like plain subscriptions
     */
    LeafInterest(LeafPeer peer, OutboundLink link, Predicate<Subscription> announced, byte @Nullable [] importGroup) {
        this.peer = peer;
        this.link = link;
        this.announced = announced;
        this.importGroup = importGroup;
    }

    /** Announces the present interest, as far as one step reaches, and each change from now on. */
    void begin(InterestAnnouncer announcer) {
        if (importGroup == null) {
            follow(announced, announcer.listener(this::write));
        } else {
            follow(announced.and(IMPORTS.negate()), announcer.listener(this::write));
            follow(IMPORTS, announcer.listener(this::writeImport));
        }
        updateMappings();
    }

    private void follow(Predicate<Subscription> selected, InterestListener listener) {
        listeners.add(listener);
        BooleanSupplier rest = peer.account().interest().followInSteps(selected, listener);
        if (rest != null) {
            steps.add(rest);
        }
    }

    /** Whether all interest that was present at the beginning has been announced. */
    boolean isComplete() {
        return steps.isEmpty();
    }

    /** Announces more of it. */
    void step() {
        if (!steps.element().getAsBoolean()) {
            steps.remove();
        }
        link.flushAnnouncements();
    }

    /** The queue group of the service imports, or null. */
    byte @Nullable [] importGroup() {
        return importGroup;
    }

    /** Announces the present mappings, and moves the imports to {@code group}. */
    void update(byte @Nullable [] group) {
        byte[] before = importGroup;
        Map<InterestKey, Integer> moving = Arrays.equals(group, before) ? Map.of() : new LinkedHashMap<>(imports);
        importGroup = group;
        moving.forEach((key, count) -> write(ofImport(key.subject()), count, link.staged()));
        updateMappings();
        moving.keySet().forEach(key -> write(new InterestKey(key.subject(), before, null), 0, link.staged()));
    }

    private void writeImport(InterestKey key, int count, Staging target) {
        imports.compute(key, (same, before) -> count == 0 ? null : count);
        write(ofImport(key.subject()), count, target);
    }

    private InterestKey ofImport(byte[] subject) {
        return new InterestKey(subject, importGroup, null);
    }

    /** Messages are mapped on arrival, so interest in a mapping's destination is also interest in its source. */
    private void updateMappings() {
        Set<InterestKey> before = mapped;
        mapped = keysOf(peer.account().mappings());
        mapped.stream().filter(key -> !before.contains(key)).forEach(key -> write(key, 1, link.staged()));
        Set<InterestKey> gone = new LinkedHashSet<>(before);
        gone.removeAll(mapped);
        if (!gone.isEmpty()) {
            peer.account().interest().forEach(subscription -> {
                if (announced.test(subscription)) {
                    gone.remove(keyOf(subscription));
                }
            });
            gone.forEach(key -> write(key, 0, link.staged()));
        }
    }

    /** Each server delivers to its plain subscriptions, and one serves the queue groups and imports. */
    private Set<InterestKey> keysOf(@Nullable MappingTable mappings) {
        Set<InterestKey> keys = new LinkedHashSet<>();
        for (String source : mappings == null ? List.<String>of() : mappings.sources()) {
            byte[] subject = source.getBytes(StandardCharsets.UTF_8);
            keys.add(new InterestKey(subject, null, null));
            keys.add(ofImport(subject));
        }
        return keys;
    }

    private InterestKey keyOf(Subscription subscription) {
        return IMPORTS.test(subscription)
                ? ofImport(subscription.subject())
                : new InterestKey(subscription.subject(), subscription.queue(), null);
    }

    private void write(InterestKey key, int count, Staging target) {
        String subject = new String(key.subject(), StandardCharsets.UTF_8);
        boolean isDenied =
                peer.isHub() && !subject.startsWith(LeafNode.LOOP_DETECTION) && !mayAsk(key.subject(), key.queue());
        if (isDenied || Arrays.equals(key.queue(), UNKNOWN_GROUP) || count == 0 && mapped.contains(key)) {
            return;
        }
        byte[] queue = key.queue();
        String group = queue == null ? "" : " " + new String(queue, StandardCharsets.UTF_8);
        String members = queue == null || count == 0 ? "" : " " + count;
        target.append(("LS" + (count > 0 ? "+ " : "- ") + subject + group + members + "\r\n")
                .getBytes(StandardCharsets.UTF_8));
    }

    /** nats-server checks a literal subject without its queue group, and closes the connection if it is allowed only for that group. */
    private boolean mayAsk(byte[] subject, byte @Nullable [] queue) {
        boolean ignoresQueue = queue != null && peer.isNatsServer() && Subjects.isLiteral(subject, 0, subject.length);
        return peer.rules().mayAsk(subject, queue)
                && (!ignoresQueue || peer.rules().mayAsk(subject, null));
    }

    void end() {
        listeners.forEach(peer.account().interest()::unfollow);
    }
}
