package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.ExternalStream;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.subject.SubjectSet;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.text.GoQuote;
import java.util.ArrayList;
import java.util.List;

/** Validates the prefixes of origins in other accounts and domains. */
final class ExternalRules {
    private static final String API_PREFIX = "$JS.API";

    private ExternalRules() {}

    static void check(StreamConfig config, StreamLookup streams) {
        List<String> subjects = new ArrayList<>();
        List<ExternalStream> externals = new ArrayList<>();
        for (StreamSource origin : StreamOriginRules.originsOf(config)) {
            ExternalStream external = origin.external();
            if (external != null) {
                externals.add(external);
            } else {
                StreamConfig stream = streams.find(origin.name());
                subjects.addAll(stream == null ? List.of() : stream.subjects());
            }
        }
        SubjectSet set = SubjectSet.of(subjects);
        externals.forEach(external -> checkDeliverPrefix(external.deliverPrefix(), subjects, set));
        externals.forEach(external -> checkApiPrefix(external.apiPrefix()));
    }

    private static void checkDeliverPrefix(String prefix, List<String> subjects, SubjectSet set) {
        if (prefix.isEmpty()) {
            return;
        }
        if (!Subjects.isValid(prefix) || !Subjects.isLiteral(prefix)) {
            throw JetStreamError.STREAM_EXTERNAL_DELIVER_PREFIX_WILDCARD.toException(prefix);
        }
        if (!set.overlaps(SubjectSet.of(List.of(prefix + ".>")))) {
            return; // the usual case, which needs no check of each subject
        }
        for (String subject : subjects) {
            if (Subjects.collides(subject, prefix + '.' + subject)) {
                throw JetStreamError.STREAM_EXTERNAL_DELIVER_PREFIX_OVERLAPS.toException(prefix, subject);
            }
        }
    }

    private static void checkApiPrefix(String prefix) {
        if (prefix.isEmpty()) {
            return;
        }
        rejectIf(
                !Subjects.isValid(prefix) || !Subjects.isLiteral(prefix),
                "stream external api prefix " + GoQuote.quote(prefix) + " must be a valid subject without wildcards");
        if (Subjects.collides(prefix, API_PREFIX)) {
            throw JetStreamError.STREAM_EXTERNAL_API_OVERLAP.toException(prefix, API_PREFIX);
        }
    }
}
