package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;

/** Under faults, each delayed message reaches a consumer without a filter once, on its own subject, and not before it is due. */
public final class DelayModel {
    private DelayModel() {}

    public static void run(FaultyServers servers, Random random, int replicas, String retention) {
        servers.insist(
                "$JS.API.STREAM.CREATE.jobs",
                "{'name':'jobs','allow_msg_schedules':true,'num_replicas':" + replicas + ",'retention':'" + retention
                        + "'}");
        servers.insist(
                "$JS.API.CONSUMER.CREATE.jobs.C",
                "{'stream_name':'jobs','config':{'durable_name':'C','ack_policy':'explicit','ack_wait':1000000000}}");
        List<Long> dueNanos = new ArrayList<>();
        Set<String> acknowledged = new HashSet<>();
        Map<Long, String> delivered = new HashMap<>();
        List<Duration> early = new ArrayList<>();
        Queue<String> acks = new ArrayDeque<>();
        Runnable work = () -> {
            while (!acks.isEmpty()) {
                servers.ask(acks.remove(), "", answer -> {});
            }
            servers.ask("$JS.API.CONSUMER.MSG.NEXT.jobs.C", "{'batch':20,'expires':300000000}", job -> {
                if (!job.reply().isEmpty()) {
                    delivered.put(DeliveryCheck.sequenceOf(job.reply()), job.payload());
                    acks.add(job.reply());
                    early.add(Duration.ofNanos(dueNanos.get(Integer.parseInt(job.payload())) - servers.nanoTime()));
                }
            });
        };
        servers.withFaults(80, List.of("jobs"), () -> {
            Duration delay = Duration.ofMillis(random.nextInt(4_000));
            String job = String.valueOf(dueNanos.size());
            dueNanos.add(servers.nanoTime() + delay.toNanos());
            servers.ask("jobs", List.of("Nats-Schedule: @delay " + delay.toMillis() + "ms"), job, answer -> {
                if (answer.isSuccess()) {
                    acknowledged.add(job);
                }
            });
            work.run();
        });
        new Deadline(Deadline.WITH_COPIES, servers::nanoTime, () -> servers.run(Duration.ofSeconds(1)))
                .await("the jobs", () -> {
                    work.run();
                    return delivered.values().containsAll(acknowledged)
                            && !servers.insist("$JS.API.STREAM.INFO.jobs", "{'subjects_filter':'$JS.>'}")
                                    .path("state")
                                    .has("subjects");
                });
        assertThat(acknowledged).isNotEmpty();
        assertThat(delivered.values()).doesNotHaveDuplicates();
        assertThat(Collections.max(early)).isLessThanOrEqualTo(Duration.ZERO);
    }
}
