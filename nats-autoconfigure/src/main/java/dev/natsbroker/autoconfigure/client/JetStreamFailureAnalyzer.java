package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.topology.TopologyException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Suggests an action when startup fails because of a stream, a consumer, or JetStream itself. */
final class JetStreamFailureAnalyzer extends AbstractFailureAnalyzer<JetStreamException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, JetStreamException cause) {
        return new FailureAnalysis(String.valueOf(cause.getMessage()), action(cause), cause);
    }

    private static String action(JetStreamException failure) {
        int code = failure.getErrorCode();
        if (isNotEnabled(failure)) {
            return "Start the server with JetStream (nats-server -js), and allow it for the account of this application."
                    + " In a test, @EmbeddedNats enables it.";
        }
        if (code == ErrorCodes.STREAM_NOT_FOUND) {
            return "Create the stream, or declare it: by nats.jetstream.streams.<name>.subjects, or as a bean of type"
                    + " StreamConfiguration.";
        }
        if (code == ErrorCodes.SUBJECTS_OVERLAP) {
            return "A subject belongs to one stream only. Change nats.jetstream.streams.<name>.subjects, or delete or"
                    + " change the stream that already captures it (nats stream subjects).";
        }
        if (failure instanceof TopologyException) {
            return "Make the declaration and the server agree; nats.jetstream.provision=update changes the server,"
                    + " nats.jetstream.provision=create only creates what is missing, and none changes nothing."
                    + " For its own consumer a listener has an attribute provision.";
        }
        return "Make the stream and consumer on the server and the declarations of this application agree.";
    }

    private static boolean isNotEnabled(JetStreamException failure) {
        return failure.getErrorCode() == ErrorCodes.NOT_ENABLED_FOR_ACCOUNT
                || failure.getErrorCode() == ErrorCodes.NOT_ENABLED
                || String.valueOf(failure.getMessage()).contains("JetStream is not enabled");
    }
}
