package dev.natsbroker.broker.jetstream.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.jetstream.rules.StreamLookup;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccountPartitionsTest {
    /** A server that routes passes no publish to another, so one for a group that it has not joined would be lost. */
    @Test
    void shouldRouteOnlyWhenItHasSeenTheExistingStreams() {
        Account account = new Account("A", false);
        ManualClock clock = new ManualClock(Instant.EPOCH);
        List<Boolean> routedMeanwhile = new ArrayList<>();
        StreamLookup streams = name -> {
            routedMeanwhile.add(account.routesToPartitions());
            return null;
        };

        try (Lane lane = Lane.start("control", clock, failure -> {})) {
            PartitionHost host = new PartitionHost(account, lane, clock, new Slf4jLog(), "id", streams, name -> false);
            new AccountPartitions().start(host, List.of("ORDERS-0"));
        }

        assertThat(routedMeanwhile).containsOnly(false);
        assertThat(account.routesToPartitions()).isTrue();
    }
}
