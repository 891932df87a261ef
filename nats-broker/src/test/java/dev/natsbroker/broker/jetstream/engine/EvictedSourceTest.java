package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A source whose messages a limit has removed leaves no header to resume from. */
class EvictedSourceTest {
    @Test
    void shouldResumeWhereItWas() throws IOException {
        CrashingServer server = new CrashingServer(1, false);
        server.insist("$JS.API.STREAM.CREATE.far", "{'name':'far'}");
        server.insist(
                "$JS.API.STREAM.CREATE.all",
                "{'name':'all','subjects':['near'],'max_msgs':1,'sources':[{'name':'far'}]}");
        server.insist("far", "sourced");
        awaitLastSequence(server, 1);
        server.restartAfter("all", all -> {}); // its sources connect a moment after the start

        server.insist("far", "not sourced yet");
        server.insist("near", "evicts what was sourced");
        server.restartAfter(
                "all", all -> assertThat(all.stream().store().lastSequence()).isEqualTo(2));

        awaitLastSequence(server, 3);
        server.stop();
    }

    private static void awaitLastSequence(CrashingServer server, int sequence) {
        server.insist(
                "$JS.API.STREAM.INFO.all",
                "",
                info -> info.json().at("/state/last_seq").asInt(0) == sequence);
    }
}
