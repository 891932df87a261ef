package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.method.SubjectPattern;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses the subjects of a listener. */
final class ListenedSubjects {
    private static final Logger log = LoggerFactory.getLogger(ListenedSubjects.class);

    private ListenedSubjects() {}

    static List<SubjectPattern> parse(List<String> subjects) {
        subjects.stream()
                .filter(subject -> subject.contains("#"))
                .forEach(subject -> log.warn(
                        "A listener has the subject '{}', in which # is an ordinary character, unlike in RabbitMQ or MQTT. For all remaining tokens, write >",
                        subject));
        return subjects.stream().map(SubjectPattern::parse).toList();
    }
}
