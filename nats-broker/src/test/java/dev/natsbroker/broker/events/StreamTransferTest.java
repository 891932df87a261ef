package dev.natsbroker.broker.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamTransferTest {

    @Test
    void shouldHaveTheSubjectsOfNatsServer() {
        ClientInfo client = new ClientInfo("{}");

        List<StreamTransfer> advisories = List.of(
                StreamTransfer.snapshotBegins("S", "", client),
                StreamTransfer.snapshotEnds("S", Instant.EPOCH, Instant.EPOCH, client, null),
                StreamTransfer.restoreBegins("S", client),
                StreamTransfer.restoreEnds("S", Instant.EPOCH, Instant.EPOCH, 0, client));

        assertThat(advisories)
                .as("the name of a Step is part of the subject and the type of its advisory, so it must stay")
                .map(StreamTransfer::subject)
                .containsExactly(
                        "$JS.EVENT.ADVISORY.STREAM.SNAPSHOT_CREATE.S",
                        "$JS.EVENT.ADVISORY.STREAM.SNAPSHOT_COMPLETE.S",
                        "$JS.EVENT.ADVISORY.STREAM.RESTORE_CREATE.S",
                        "$JS.EVENT.ADVISORY.STREAM.RESTORE_COMPLETE.S");
    }
}
