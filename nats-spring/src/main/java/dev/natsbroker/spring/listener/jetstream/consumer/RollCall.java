package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.support.StarterMetadata;
import dev.natsbroker.spring.topology.ClaimedSubjects;
import dev.natsbroker.spring.topology.ConsumerMetadata;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a release that has gone from one that is busy or retrying, whose messages keep coming back too. An instance lists the subjects and
 * methods that it lacks in the consumer's metadata, and each instance removes those that it has when it looks at the consumer.
 *
 * <p>Thread-safe if one thread at a time asks. Calls block.
 */
final class RollCall {
    private static final Logger log = LoggerFactory.getLogger(RollCall.class);
    private static final Duration TIME_TO_ANSWER = ConsumerWatch.INTERVAL.multipliedBy(3);

    private final ConsumerProvisioner provisioner;
    private final NatsClock clock;
    private @Nullable List<String> asked;
    private List<String> askedFor = List.of();
    private long answerDue;

    RollCall(ConsumerProvisioner provisioner, NatsClock clock) {
        this.provisioner = provisioner;
        this.clock = clock;
    }

    /** The subjects and methods that only other releases have. */
    private List<String> ofOthers(ConsumerInfo info) {
        ConsumerConfiguration consumer = info.getConsumerConfiguration();
        List<String> claims = new ArrayList<>(ClaimedSubjects.withFilterOf(consumer)
                .outside(provisioner.settings().subjects()));
        claims.addAll(provisioner.methods().ofOthers(consumer));
        return claims;
    }

    /** Does nothing while its question is open. */
    void ask(ConsumerInfo info) {
        if (!isOpen(info)) {
            askedFor = ofOthers(info);
            asked = linesOf(write(info, this::withQuestion));
            answerDue = clock.deadlineAfter(TIME_TO_ANSWER);
        }
    }

    /** Also for an instance that may not write its question, since it must not wait for ever. */
    boolean isUnanswered(ConsumerInfo info) {
        return isOpen(info) && clock.hasPassed(answerDue);
    }

    private boolean isOpen(ConsumerInfo info) {
        return asked != null
                && linesOf(info.getConsumerConfiguration()).containsAll(asked)
                && askedFor.containsAll(ofOthers(info));
    }

    void answer(ConsumerInfo info) {
        if (!withoutOwn(info).equals(linesOf(info.getConsumerConfiguration()))) {
            write(info, this::withoutOwn);
        }
    }

    /** The number tells a line from an answered one that another instance has written again. */
    private List<String> withQuestion(ConsumerInfo info) {
        List<String> lines = new ArrayList<>(withoutOwn(info));
        for (String claim : ofOthers(info)) {
            if (lines.stream().map(RollCall::claimOf).noneMatch(claim::equals)) {
                lines.add(info.getDelivered().getConsumerSequence() + " " + claim);
            }
        }
        return lines;
    }

    private List<String> withoutOwn(ConsumerInfo info) {
        return linesOf(info.getConsumerConfiguration()).stream()
                .filter(line -> ofOthers(info).contains(claimOf(line)))
                .toList();
    }

    private ConsumerConfiguration write(ConsumerInfo info, Function<ConsumerInfo, List<String>> lines) {
        try {
            if (provisioner.settings().provision().mayCreate()) {
                return provisioner.edit(now -> {
                    String text = String.join("\n", lines.apply(now));
                    return ConsumerMetadata.with(
                            now.getConsumerConfiguration(),
                            StarterMetadata.ROLL_CALL.key(),
                            text.isEmpty() ? null : text);
                });
            }
        } catch (NatsException e) {
            log.warn(
                    "The {} cannot record which releases run: {}",
                    provisioner.settings().describe(),
                    e.getMessage());
        }
        return info.getConsumerConfiguration();
    }

    private static List<String> linesOf(ConsumerConfiguration consumer) {
        return StarterMetadata.ROLL_CALL.in(consumer.getMetadata(), "").lines().toList();
    }

    private static String claimOf(String line) {
        return line.substring(line.indexOf(' ') + 1);
    }
}
