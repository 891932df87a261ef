package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamLookup.Answer;
import dev.natsbroker.spring.client.producer.KeyPolicy.Pause;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.SubjectMatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The chain of each key that has pending messages, and which of these a failure concerns: those for its stream. Owned by a {@link PublishQueue}. */
final class KeyChains {
    private enum Streams {
        SAME,
        DIFFERENT,
        NOT_LOOKED_UP
    }

    private final PublishQueue.Port port;
    private final Sessions sessions;
    private final Map<String, KeyChain> chains = new HashMap<>();
    /** The streams of the subjects of a paused key; empty while the server is asked. */
    private final Map<KeyChain, Map<String, Optional<Answer>>> lookups = new HashMap<>();

    KeyChains(PublishQueue.Port port, Sessions sessions) {
        this.port = port;
        this.sessions = sessions;
    }

    KeyChain findOrStart(String key) {
        return chains.computeIfAbsent(key, KeyChain::new);
    }

    /** A blocking call needs a chain only if its key has pending messages, is paused, or may be paused by it. */
    @Nullable
    KeyChain forBlockingCall(String key, @Nullable KeyPolicy policy, long now) {
        boolean mayPause = policy != null
                && (policy.pause() != Pause.NONE
                        || !policy.pausedKeys().of(key, now).isEmpty());
        return mayPause ? findOrStart(key) : chains.get(key);
    }

    void added(KeyChain chain, PendingPublish publish) {
        chain.added(publish);
        KeyPolicy policy = publish.call().policy();
        String key = chain.key();
        if (policy != null && key != null) {
            publish.pausesAtCall(policy.pausedKeys().of(key, publish.call().calledAt()));
            policy.admitted(chain, publish.order());
        }
    }

    /** Returns the outcome for the caller. */
    PublishOutcome ended(KeyChain chain, PendingPublish publish, PublishOutcome outcome, long now) {
        PublishOutcome told =
                outcome instanceof PublishFailure failure ? failure.with(failed(chain, publish, now)) : outcome;
        chain.ended(publish, outcome instanceof PublishFailure);
        if (chain.last() == null) {
            chains.remove(chain.key(), chain);
            lookups.remove(chain);
        }
        return told;
    }

    /** Returns the pause that the message was behind, or has now caused. */
    private @Nullable KeyPause failed(KeyChain chain, PendingPublish publish, long now) {
        KeyPause pause = pauseBefore(chain, publish, now);
        KeyPolicy policy = publish.call().policy();
        String key = chain.key();
        if (policy == null || key == null) {
            return pause;
        }
        Pause wanted = policy.pause();
        boolean isLasting = wanted == Pause.UNTIL_RESUMED;
        if (pause == null ? wanted != Pause.NONE : isLasting && !pause.lastsUntilResumed()) {
            pause = new KeyPause(
                    policy.pausedKeys(), key, givenSubjectOf(publish), publish.partitioning(), isLasting, now);
            policy.pausedKeys().add(pause);
            chain.pauseBehind(publish, pause);
        }
        if (pause != null) {
            policy.failed(pause);
        }
        return pause;
    }

    boolean isBehindFailure(PendingPublish publish, long now) {
        KeyChain chain = publish.chain();
        return chain != null && (chain.isBrokenBefore(publish) || pauseBefore(chain, publish, now) != null);
    }

    /** The latest, which lasts longest. */
    private @Nullable KeyPause pauseBefore(KeyChain chain, PendingPublish publish, long now) {
        List<KeyPause> pauses = chain.pausesBefore(publish);
        for (int i = pauses.size() - 1; i >= 0; i--) {
            if (compare(chain, pauses.get(i), publish, now) == Streams.SAME) {
                return pauses.get(i);
            }
        }
        return null;
    }

    /** Whether the server has yet to tell if the message is for a stream in which its key is paused. Asks it if so. */
    boolean awaitsLookup(PendingPublish publish, long now) {
        KeyChain chain = publish.chain();
        if (chain == null) {
            return false;
        }
        List<KeyPause> pauses = chain.pausesBefore(publish);
        for (int i = 0; i < pauses.size(); i++) {
            if (compare(chain, pauses.get(i), publish, now) == Streams.NOT_LOOKED_UP) {
                lookUp(chain, pauses.get(i).subject());
                lookUp(chain, givenSubjectOf(publish));
                return true;
            }
        }
        return false;
    }

    private void lookUp(KeyChain chain, String subject) {
        Map<String, Optional<Answer>> streams = lookups.computeIfAbsent(chain, any -> new HashMap<>());
        if (!streams.containsKey(subject)) {
            streams.put(subject, Optional.empty());
            port.lookUp(subject, (answer, now) -> streams.put(subject, Optional.of(answer)));
        }
    }

    private Streams compare(KeyChain chain, KeyPause pause, PendingPublish publish, long now) {
        String subject = givenSubjectOf(publish);
        if (subject.equals(pause.subject())) {
            return Streams.SAME;
        }
        Partitioning partitioned = publish.partitioning() == null ? pause.partitioning() : publish.partitioning();
        if (partitioned != null) {
            return sameIf(partitioned.captures(subject) && partitioned.captures(pause.subject()));
        }
        ProducerSession session = sessions.forSubject(subject, now);
        return session == null
                ? compareLookups(chain, pause.subject(), subject, now)
                : sameIf(SubjectMatcher.anyMatches(session.subjects(), pause.subject()));
    }

    /** If neither the server nor a session tells, they count as the same: a message that fails in vain can be published again. */
    private Streams compareLookups(KeyChain chain, String failed, String later, long now) {
        Map<String, Optional<Answer>> streams = lookups.getOrDefault(chain, Map.of());
        Answer ofFailed = streams.getOrDefault(failed, Optional.empty()).orElse(null);
        Answer ofLater = streams.getOrDefault(later, Optional.empty()).orElse(null);
        if (ofFailed == null || ofLater == null) {
            return Streams.NOT_LOOKED_UP;
        }
        return sameIf(
                isDefinite(ofFailed) && isDefinite(ofLater)
                        ? ofFailed.equals(ofLater)
                        : sessions.forSubject(failed, now) == null);
    }

    private static boolean isDefinite(Answer answer) {
        return answer.stream() != null || answer.equals(Answer.NO_STREAM);
    }

    private static Streams sameIf(boolean isSame) {
        return isSame ? Streams.SAME : Streams.DIFFERENT;
    }

    private static String givenSubjectOf(PendingPublish publish) {
        return publish.call().message().subject();
    }
}
