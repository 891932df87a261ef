package dev.natsbroker.broker.release;

import static org.assertj.core.api.Assertions.assertThat;

/** The counts of missed messages, which a consumer stores since 0.5.0. In each half, it misses three messages by a limit and two by a purge. */
record RecordedMisses(StoreContents client) {
    private static final String INFO = "CONSUMER.INFO.SHORT.slow";

    void create(int replicas) throws Exception {
        client.createStream("SHORT", replicas, "\"subjects\":[\"short\"],\"max_msgs\":2");
        client.createConsumer("SHORT", "slow", "\"filter_subject\":\"short\"");
    }

    void write(int half) throws Exception {
        for (int i = 0; i < 5; i++) {
            client.connection().jetStream().publish("short", new byte[1]);
        }
        client.api("STREAM.PURGE.SHORT", "");
        assertCountsAfter(half + 1);
    }

    void assertThatWorkContinues() throws Exception {
        assertCountsAfter(2);
        write(2);
    }

    private void assertCountsAfter(int halves) throws Exception {
        client.await(INFO, "/num_missed", 5L * halves);
        assertThat(client.api(INFO, "").path("missed").valueStream())
                .map(missed -> missed.path("cause").asString() + ' ' + missed.path("count"))
                .containsExactlyInAnyOrder("max_msgs " + 3 * halves, "purge " + 2 * halves);
    }
}
