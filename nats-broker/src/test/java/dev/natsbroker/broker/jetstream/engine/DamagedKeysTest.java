package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.blob.BlobSizes;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The last message of a key is damaged. */
@Tag("full")
class DamagedKeysTest {
    private static final String CREATE = "Nats-Expected-Last-Subject-Sequence: 0";

    /** When the damage is found. */
    enum Found {
        AT_THE_START,
        IN_THE_NEWEST_SEGMENT,
        IN_A_SEALED_SEGMENT
    }

    private static ColdStream damaged(Found found, int history) throws IOException {
        ColdStream stream = new ColdStream(ColdStream.shapeWith(IndexSizes.TINY), ",'max_msgs_per_subject':" + history);
        stream.ask("s.key", "", "older");
        stream.ask("s.key", "", "newest");
        stream.fill(found == Found.IN_A_SEALED_SEGMENT ? 60 : 1);
        stream.restart();
        stream.damage("newest");
        if (found == Found.AT_THE_START) {
            stream.restart();
        }
        assertRefused(stream);
        return stream;
    }

    private static void assertRefused(ColdStream stream) {
        assertThat(stream.api("DIRECT.GET.S.s.key", "")).startsWith("NATS/1.0 500");
        assertThat(stream.api("DIRECT.GET.S", "{'multi_last':['s.*']}")).startsWith("NATS/1.0 500");
        assertThat(stream.api("STREAM.MSG.GET.S", "{'last_by_subj':'s.key'}")).contains("message 2 is damaged");
        assertThat(stream.api("STREAM.MSG.GET.S", "{'seq':2}")).contains("message 2 is damaged");
        assertThat(stream.ask("s.key", CREATE, "")).contains("wrong last sequence: 2");
        assertThat(stream.api("DIRECT.GET.S.s.1", "")).endsWith("value-1;");
    }

    private static void assertFreeForGood(ColdStream stream) throws IOException {
        assertThat(stream.api("DIRECT.GET.S.s.key", "")).startsWith("NATS/1.0 404");
        stream.killAndStart();
        assertThat(stream.api("DIRECT.GET.S.s.key", "")).startsWith("NATS/1.0 404");
        stream.restart();
        assertThat(stream.api("DIRECT.GET.S.s.key", "")).startsWith("NATS/1.0 404");
        assertThat(stream.ask("s.key", CREATE, "")).doesNotContain("error");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseItOverRestartsUntilItIsReplaced(Found found) throws IOException {
        ColdStream stream = damaged(found, 5);
        stream.killAndStart();
        assertRefused(stream);
        stream.restart();
        stream.api("STREAM.PURGE.S", "{'filter':'s.2'}");
        assertRefused(stream);
        stream.addConsumer(",'deliver_policy':'last_per_subject','filter_subject':'s.key'");
        stream.api("CONSUMER.MSG.NEXT.S.C", "1");

        stream.ask("s.key", "Nats-Expected-Last-Subject-Sequence: 2", "replaced");
        stream.killAndStart();

        assertThat(stream.api("DIRECT.GET.S", "{'multi_last':['s.key']}")).contains("replaced");
        assertThat(stream.delivered()).containsExactly("replaced");
    }

    @ParameterizedTest
    @EnumSource
    void shouldFreeItByAPurge(Found found) throws IOException {
        for (String purge : List.of("{'filter':'s.key'}", "")) {
            ColdStream stream = damaged(found, 1);

            stream.api("STREAM.PURGE.S", purge);

            assertFreeForGood(stream);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFreeItByADelete(Found found) throws IOException {
        ColdStream stream = damaged(found, 1);
        stream.restart();

        assertThat(stream.api("STREAM.MSG.DELETE.S", "{'seq':2}")).contains("success");

        assertFreeForGood(stream);
    }

    @Test
    void shouldKnowTheKeysOfAMissingSegmentFromItsIndex() throws IOException {
        ColdStream stream = new ColdStream("");
        stream.fill(60);
        stream.stop();

        stream.disk.delete(stream.damage("value-2;"));
        stream.start();

        assertThat(stream.api("DIRECT.GET.S.s.3", "")).startsWith("NATS/1.0 500");
    }

    @Test
    void shouldNotCountOnFromAnOlderTotal() throws IOException {
        ColdStream stream = new ColdStream(",'allow_msg_counter':true");
        stream.ask("s.key", "Nats-Incr: 1000", "");
        stream.ask("s.key", "Nats-Incr: 234", "");
        stream.stop();

        stream.damage("1234");
        stream.start();

        assertThat(stream.ask("s.key", "Nats-Incr: 1", "")).contains("message 2 is damaged");
    }

    @Test
    void shouldRedeliverTheOthersIfAPendingMessageIsDamaged() throws IOException {
        ColdStream stream = new ColdStream("");
        stream.fill(60);
        stream.addConsumer(",'ack_wait':1000000000");
        stream.api("CONSUMER.MSG.NEXT.S.C", "3");
        stream.restart();
        stream.heard.clear();

        stream.damage("value-2;");
        stream.pass(2);
        stream.api("CONSUMER.MSG.NEXT.S.C", "3");

        assertThat(stream.delivered()).containsExactly("value-1;", "value-3;", "value-4;");
    }

    @Test
    void shouldExpireTheMessagesBehindADamagedOne() throws IOException {
        ColdStream stream = new ColdStream(",'max_age':3000000000");
        stream.fill(60);
        stream.stop();

        stream.damage("value-20;");
        stream.damage("value-21;");
        stream.start();
        stream.pass(4);

        assertThat(stream.api("STREAM.INFO.S", "")).contains("\"messages\":0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNameTheBlobFileThatIsDamaged(boolean isMissing) throws IOException {
        ColdStream stream = new ColdStream(ColdStream.shapeWith(IndexSizes.TINY).withBlobs(BlobSizes.ALL), "");
        stream.fill(60);
        stream.stop();

        Path blob = stream.damage("value-9;");
        if (isMissing) {
            stream.disk.delete(blob);
        }
        stream.start();
        stream.api("DIRECT.GET.S.s.9", "");
        stream.server.reportDamage();

        assertThat(blob.toString()).endsWith(".blob");
        assertThat(stream.server.troubles)
                .isNotEmpty()
                .allMatch(line -> line.contains(blob.toString()) && !line.contains(".seg"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFreeItByMaxAgeAndNoSooner(boolean isAnotherKeyRenewed) throws IOException {
        ColdStream stream = new ColdStream(",'max_msgs_per_subject':1,'max_age':6000000000");
        stream.ask("s.other", "", "");
        stream.pass(3);
        stream.ask("s.key", "", "newest");
        stream.stop();
        stream.damage("newest");
        stream.start();

        for (int second = 0; second < 10; second++) {
            if (second < 6) {
                assertThat(stream.api("DIRECT.GET.S.s.key", "")).startsWith("NATS/1.0 500");
            }
            if (isAnotherKeyRenewed) {
                stream.ask("s.other", "", "");
            }
            stream.pass(1);
        }

        assertFreeForGood(stream);
    }

    @Test
    void shouldFreeItByItsTtlAndKeepOneThatNeverExpires() throws IOException {
        ColdStream stream = new ColdStream(",'allow_msg_ttl':true,'max_age':20000000000");
        stream.ask("s.key", "Nats-TTL: 18s", "newest");
        stream.ask("s.kept", "Nats-TTL: never", "lasting");
        stream.pass(16); // an idle stream releases its buffers
        stream.damage("newest");
        stream.damage("lasting");
        assertThat(stream.api("DIRECT.GET.S.s.key", "")).startsWith("NATS/1.0 500");

        stream.pass(6);

        assertThat(stream.api("DIRECT.GET.S.s.kept", "")).startsWith("NATS/1.0 500");
        assertFreeForGood(stream);
    }

    @Test
    void shouldReportAndPostponeAScheduleWithItAsSource() throws IOException {
        ColdStream stream = new ColdStream(",'allow_msg_schedules':true");
        stream.ask("s.key", "", "newest");
        stream.ask(
                "s.plan",
                "Nats-Schedule: @at 2026-11-25T12:00:02Z\r\nNats-Schedule-Target: s.due\r\nNats-Schedule-Source: s.key",
                "");
        stream.stop();
        stream.damage("newest");
        stream.start();

        stream.pass(3);
        stream.ask("s.key", "", "replaced");
        stream.pass(3);
        assertThat(stream.api("DIRECT.GET.S.s.due", "")).startsWith("NATS/1.0 404");
        stream.pass(8);

        assertThat(stream.api("DIRECT.GET.S.s.due", "")).endsWith("replaced");
        assertThat(stream.server.log).anyMatch(line -> line.contains("s.plan") && line.contains("is damaged"));
    }
}
