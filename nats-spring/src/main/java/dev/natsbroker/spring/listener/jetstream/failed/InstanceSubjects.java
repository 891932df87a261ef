package dev.natsbroker.spring.listener.jetstream.failed;

/**
 * The subjects on which the instances of a listener talk about failed messages.
 *
 * <p>They lie below the ack subjects of the consumer, so every instance may already publish there, and nobody may who cannot acknowledge its
 * messages. They have too few tokens for an ack, so servers ignore them, and the permission {@code $JS.ACK.*.*.S.C.>} of another consumer does not
 * cover them. An answer has such a subject too, because a user that only consumes may not publish to inboxes.
 *
 * @param instance a random name of this instance
 */
record InstanceSubjects(String consumer, String instance) {
    static String all(String stream, String consumer) {
        return prefix(stream, consumer) + "*";
    }

    private static String prefix(String stream, String consumer) {
        return "$JS.ACK." + stream + "." + consumer + ".failed.";
    }

    String ofQuestions(String stream) {
        return prefix(stream, consumer) + "all";
    }

    String ofAnswers(String stream, String asking) {
        if (!asking.matches("[A-Za-z0-9]{22}")) {
            throw new IllegalArgumentException("It does not name the instance that asks");
        }
        return prefix(stream, consumer) + asking;
    }
}
