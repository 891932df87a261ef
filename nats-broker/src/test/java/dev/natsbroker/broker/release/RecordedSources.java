package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The positions of sources, which a stream with limits stores since 0.4.0. The limit of LATEST has removed all messages that it had from EAST, so
 * they cannot tell where that source goes on.
 */
record RecordedSources(StoreContents client) {

    void create(int replicas) throws Exception {
        client.createStream("EAST", replicas, "\"subjects\":[\"east\"]");
        client.createStream("WEST", replicas, "\"subjects\":[\"west\"]");
        client.createStream("LATEST", replicas, "\"sources\":[{\"name\":\"EAST\"},{\"name\":\"WEST\"}],\"max_msgs\":1");
    }

    void write(int half) throws Exception {
        assertThatOnlyTheNextMessageIsSourced("east", half * 2 + 1);
        assertThatOnlyTheNextMessageIsSourced("west", half * 2 + 2);
    }

    void assertThatWorkContinues() throws Exception {
        write(2);
    }

    private void assertThatOnlyTheNextMessageIsSourced(String subject, long sequence) throws Exception {
        client.connection().jetStream().publish(subject, ("number " + sequence).getBytes(UTF_8));
        client.await("STREAM.INFO.LATEST", "/state/last_seq", sequence);
        assertThat(client.connection()
                        .jetStreamManagement()
                        .getMessage("LATEST", sequence)
                        .getData())
                .asString(UTF_8)
                .isEqualTo("number " + sequence);
    }
}
