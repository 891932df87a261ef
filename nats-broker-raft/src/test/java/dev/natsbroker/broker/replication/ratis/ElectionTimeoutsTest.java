package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with different election timeouts, as during a rolling change of the option. */
@Tag("full")
class ElectionTimeoutsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LEASE_OF_A_SECOND = Duration.ofMillis(600);

    private final Map<String, Duration> timeouts = new HashMap<>();

    @TempDir
    Path directory;

    /** A group whose leader is {@code s0}. */
    private TestGroup found(Duration... ofMembers) {
        for (int i = 0; i < ofMembers.length; i++) {
            timeouts.put("s" + i, ofMembers[i]);
        }
        TestGroup group = new TestGroup(directory, ofMembers.length, ofMembers.length, timeouts);
        group.await("the term of s0", () -> {
            group.leader().log.transferLeadership("s0", "a test asks");
            return group.member(0).leads();
        });
        return group;
    }

    @Test
    void shouldSendHeartbeatsAsOftenAsAFollowerWithTheDefaultNeedsThem() {
        Tuning patient = Tuning.DEFAULT.withElectionTimeout(Duration.ofSeconds(30));

        assertThat(patient.nanos(1)).isEqualTo(Tuning.DEFAULT.nanos(1));
        assertThat(patient.timeoutTicks(10)).isEqualTo(300);
    }

    @Test
    void shouldHoldNoLongerLeaseThanItsFollowerGrants() {
        try (TestGroup group = found(Duration.ofSeconds(30), SECOND)) {
            AtomicReference<Duration> lease = new AtomicReference<>(Duration.ZERO);

            group.await(
                    "a lease",
                    () -> !lease.updateAndGet(none -> group.member(0).log.lease())
                            .isZero());

            assertThat(lease.get()).isLessThanOrEqualTo(LEASE_OF_A_SECOND);
        }
    }

    @Test
    void shouldReportARoundTripThatOutlastsTheLease() {
        try (TestGroup group = found(Duration.ofSeconds(30), SECOND)) {
            TestMember leader = group.member(0);
            Duration delay = LEASE_OF_A_SECOND.plusMillis(50);
            group.await(
                    "a timely reply", () -> leader.log.roundTripBeyondLease().isZero());

            group.network.delay("s1", delay);

            group.await("a late reply", () -> leader.log.roundTripBeyondLease().compareTo(delay) >= 0);
            assertThat(leader.log.lease()).isZero();
        }
    }

    @Test
    void shouldHonorTheLeaseOfALongerTimeoutAfterARestart() {
        try (TestGroup group = found(Duration.ofSeconds(3), Duration.ofSeconds(3), SECOND)) {
            TestMember old = group.member(0);
            group.await("a long lease", () -> old.log.lease().compareTo(LEASE_OF_A_SECOND) > 0);

            group.isolate(old.name);
            timeouts.clear();
            group.reopen(group.member(1));
            group.reopen(group.member(2));

            group.await(
                    "a successor",
                    () -> group.member(1).leads() || group.member(2).leads());
            assertThat(old.log.lease()).isZero();
        }
    }
}
