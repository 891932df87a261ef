package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.subject.SubjectSet;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.text.GoQuote;
import java.util.List;

/** Validates the subjects of a stream. */
final class StreamSubjectRules {
    private static final List<String> API_SUBJECTS = List.of("$JS.>", "$JSC.>", "$NRG.>");

    private StreamSubjectRules() {}

    static StreamConfig checked(StreamConfig config) {
        if (config.subjects().isEmpty()) {
            boolean copies = config.mirror() != null || !config.sources().isEmpty();
            return copies
                    ? config
                    : config.toBuilder().subjects(List.of(config.name())).build();
        }
        int overlapping = SubjectSet.of(config.subjects()).firstOverlapping();
        for (int i = 0; i < config.subjects().size(); i++) {
            checkSubject(config, config.subjects().get(i));
            if (i == overlapping) {
                throw overlap(config.subjects(), i);
            }
        }
        return config;
    }

    private static void checkSubject(StreamConfig config, String subject) {
        rejectIf(!Subjects.isValid(subject), "invalid subject");
        if (subject.equals(">")) {
            rejectIf(!config.noAck(), "capturing all subjects requires no-ack to be true");
            rejectIf(config.numReplicas() != 1, "capturing all subjects requires replicas of 1");
        }
        if (!config.noAck()) {
            checkServerSubjects(subject);
        }
    }

    /** Names the first later subject that overlaps this one. */
    private static JetStreamException overlap(List<String> subjects, int index) {
        String subject = subjects.get(index);
        String other = subjects.subList(index + 1, subjects.size()).stream()
                .filter(later -> Subjects.collides(later, subject))
                .findFirst()
                .orElseThrow();
        return Rejections.invalidConfig("subject " + quoted(subject) + " overlaps with " + quoted(other));
    }

    /** Rejects the server's own subjects, whose requests would get a publish ack as their response. */
    private static void checkServerSubjects(String subject) {
        boolean isEvent = Subjects.covers("$JS.EVENT.>", subject);
        for (String api : API_SUBJECTS) {
            rejectIf(
                    !isEvent && Subjects.collides(subject, api),
                    "subjects that overlap with jetstream api require no-ack to be true");
        }
        rejectIf(
                Subjects.collides(subject, "$SYS.>") && !Subjects.covers("$SYS.ACCOUNT.>", subject),
                "subjects that overlap with system api require no-ack to be true");
    }

    private static String quoted(String subject) {
        return GoQuote.quote(subject);
    }

    /** Whether any subject of one list overlaps one of the other. */
    static boolean collide(List<String> some, List<String> others) {
        return some.size() > 1 && others.size() > 1
                ? SubjectSet.of(some).overlaps(SubjectSet.of(others))
                : some.stream().anyMatch(a -> others.stream().anyMatch(b -> Subjects.collides(a, b)));
    }
}
