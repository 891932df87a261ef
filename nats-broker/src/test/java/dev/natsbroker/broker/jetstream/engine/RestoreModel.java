package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.engine.FaultyServers.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Origins and copies are backed up and restored at any moment. A source then has each message of its origin once, and a mirror equals its origin,
 * or differs from it and says so.
 */
public final class RestoreModel {
    private static final int STEPS = 50;
    private static final int MANY_SOURCES = 17;
    private static final Duration TICK = Duration.ofMillis(250);

    private final FaultyServers origins;
    private final FaultyServers copies;
    private final Consumer<Duration> run;
    private final Random random;
    private final int replicas;
    private final List<Runnable> originBackups = new ArrayList<>();
    private final List<Runnable> copyBackups = new ArrayList<>();
    private final Set<String> acknowledged = new HashSet<>();

    /** A source that has passed their gap does not return when a restore brings them back. */
    private final Set<String> deleted = new HashSet<>();

    private int subjects = 1;
    private int count;

    private RestoreModel(
            FaultyServers origins, FaultyServers copies, Consumer<Duration> run, Random random, int replicas) {
        this.origins = origins;
        this.copies = copies;
        this.run = run;
        this.random = random;
        this.replicas = replicas;
    }

    /** With archives and disk snapshots. */
    public static RestoreModel onTwoServers(long seed) throws IOException {
        TwoSites sites = new TwoSites(seed);
        return new RestoreModel(sites.origins, sites.copies, sites::run, sites.origins.random, 1);
    }

    /** With archives. */
    public static RestoreModel inCluster(FaultyServers cluster, Random random) {
        return new RestoreModel(cluster, cluster, cluster::run, random, 3);
    }

    /** The origin keeps its messages, but for those that are deleted. */
    public void restoreLog(boolean hasManySources) {
        subjects = hasManySources ? MANY_SOURCES : 1;
        create(origins, "log", "'subjects':['log.*']");
        create(copies, "all", sources());
        createMirror();
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(12)) {
                case 0 -> copyBackups.add(backUp(copies, random.nextBoolean() ? "all" : "mirror"));
                case 1 -> restoreOneOf(copyBackups);
                case 2 -> deleteLast();
                case 3 -> requireCopies();
                default -> useOrigin();
            }
        }
        requireCopies();
    }

    /** The origin removes what its source has acknowledged, so only the origin is restored. */
    public void restoreWorkQueue() {
        create(origins, "log", "'subjects':['log.*'],'retention':'workqueue'");
        create(copies, "all", sources());
        originBackups.add(backUp(origins, "log"));
        for (int step = 1; step <= STEPS; step++) {
            useOrigin();
            if (step % 10 == 0) {
                await(
                        "an empty queue",
                        () -> info(origins, "log").at("/state/messages").asInt() == 0);
                assertThat(contentsOf(copies, "all").values())
                        .containsAll(acknowledged)
                        .doesNotHaveDuplicates();
            }
        }
    }

    /** It keeps no message whose header has the position. */
    public void restoreEmptyCopy() {
        create(origins, "log", "'subjects':['log.*']");
        create(copies, "all", "'retention':'interest'," + sources());
        for (int round = 0; round < 4; round++) {
            publishSome();
            runAWhile();
            copyBackups.add(backUp(copies, "all"));
            publishSome();
            restoreOneOf(copyBackups);
            await("the source", () -> info(copies, "all").at("/sources/0/seq").asLong(0) == lastOf(origins, "log"));
            assertThat(lastOf(copies, "all")).isEqualTo(lastOf(origins, "log"));
        }
    }

    private void useOrigin() {
        switch (random.nextInt(8)) {
            case 0 -> originBackups.add(backUp(origins, "log"));
            case 1 -> {
                acknowledged.clear();
                restoreOneOf(originBackups);
            }
            case 2 -> copies.withFaults(5, List.of("log", "all"), () -> run.accept(TICK));
            case 3, 4 -> runAWhile();
            default -> publishSome();
        }
    }

    private void publishSome() {
        for (int left = random.nextInt(random.nextBoolean() ? 4 : 30); left > 0; left--) {
            publish(random.nextInt(subjects));
        }
    }

    private void publish(int subject) {
        String text = "m" + count++;
        origins.insist("log." + subject, List.of("Nats-Msg-Id: " + text), text, Answer::isSuccess);
        acknowledged.add(text);
    }

    private void deleteLast() {
        Map.Entry<Long, String> last = contentsOf(origins, "log").lastEntry();
        if (last != null) {
            deleted.add(last.getValue());
            origins.insist("$JS.API.STREAM.MSG.DELETE.log", "{'no_erase':true,'seq':" + last.getKey() + "}");
        }
    }

    private void runAWhile() {
        for (int left = random.nextInt(60); left > 0; left--) {
            run.accept(TICK);
        }
    }

    private void requireCopies() {
        IntStream.range(0, subjects).forEach(this::publish);
        NavigableMap<Long, String> log = contentsOf(origins, "log");
        List<String> due =
                log.values().stream().filter(text -> !deleted.contains(text)).toList();
        await("the source", () -> contentsOf(copies, "all").values().containsAll(due));
        assertThat(contentsOf(copies, "all").values()).doesNotHaveDuplicates();
        await(
                "the mirror",
                () -> hasMirrorStopped()
                        || log.lastEntry().equals(contentsOf(copies, "mirror").lastEntry()));
        NavigableMap<Long, String> mirror = contentsOf(copies, "mirror");
        long last = lastOf(copies, "mirror");
        // A restore can bring back a deleted message, for which the mirror has a gap.
        boolean differs = log.headMap(last, true).entrySet().stream()
                .anyMatch(each -> !each.getValue().equals(mirror.getOrDefault(each.getKey(), each.getValue())));
        if (!hasMirrorStopped()) {
            assertThat(differs).as("%s differs from %s", mirror, log).isFalse();
            return;
        }
        assertThat(log.get(last))
                .as("the origin's message at the end of a stopped mirror")
                .isNotEqualTo(mirror.getOrDefault(last, ""));
        delete(copies, "mirror");
        createMirror();
    }

    private boolean hasMirrorStopped() {
        return info(copies, "mirror").at("/mirror/error/err_code").asInt(0) == 10225;
    }

    /** A restore gives up the history behind it, and its backups. */
    private void restoreOneOf(List<Runnable> backups) {
        if (!backups.isEmpty()) {
            int chosen = random.nextInt(backups.size());
            backups.get(chosen).run();
            backups.subList(chosen + 1, backups.size()).clear();
        }
    }

    /** The result restores the stream. */
    private Runnable backUp(FaultyServers servers, String stream) {
        if (servers instanceof CrashingServer server && random.nextBoolean()) {
            return server.snapshot();
        }
        String inbox = FaultyServers.BINARY_INBOX + count++;
        List<Answer> chunks = new ArrayList<>();
        servers.publish("nobody", inbox, List.of(), "", chunks::add);
        JsonNode backup = servers.insist(
                "$JS.API.STREAM.SNAPSHOT." + stream,
                "{'deliver_subject':'" + inbox + "','no_consumers':" + random.nextBoolean() + "}");
        await(
                "the archive",
                () -> chunks.stream().anyMatch(chunk -> chunk.headers().contains("204")));
        byte[] archive = chunks.stream()
                .map(Answer::payload)
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.ISO_8859_1);
        return () -> restore(servers, stream, backup, archive);
    }

    private void restore(FaultyServers servers, String stream, JsonNode backup, byte[] archive) {
        delete(servers, stream);
        String target = servers.insist(
                        "$JS.API.STREAM.RESTORE." + stream,
                        "{'config':" + backup.get("config") + ",'state':" + backup.get("state") + "}")
                .path("deliver_subject")
                .asString();
        List<Answer> answers = new ArrayList<>();
        servers.send(target, archive, answer -> {});
        servers.send(target, new byte[0], answers::add);
        await("the restore", () -> !answers.isEmpty());
        assertThat(answers).allMatch(Answer::isSuccess);
    }

    private static void delete(FaultyServers servers, String stream) {
        servers.insist("$JS.API.STREAM.DELETE." + stream, "");
    }

    private String origin() {
        return "'name':'log'" + (origins == copies ? "" : TwoSites.EXTERNAL);
    }

    /** Message ids would hide a repetition. */
    private String sources() {
        return IntStream.range(0, subjects)
                .mapToObj(i -> "{" + origin() + ",'filter_subject':'log." + i + "'}")
                .collect(Collectors.joining(",", "'duplicate_window':100000000,'sources':[", "]"));
    }

    private void createMirror() {
        create(copies, "mirror", "'mirror':{" + origin() + "}");
    }

    private void create(FaultyServers servers, String stream, String more) {
        servers.insist(
                "$JS.API.STREAM.CREATE." + stream,
                "{'name':'" + stream + "','num_replicas':" + replicas + ',' + more + "}");
    }

    private static JsonNode info(FaultyServers servers, String stream) {
        return servers.insist(
                        "$JS.API.STREAM.INFO." + stream,
                        "",
                        answer -> answer.json().has("state"))
                .json();
    }

    private static long lastOf(FaultyServers servers, String stream) {
        return info(servers, stream).at("/state/last_seq").asLong();
    }

    private static NavigableMap<Long, String> contentsOf(FaultyServers servers, String stream) {
        NavigableMap<Long, String> texts = new TreeMap<>();
        for (long sequence = lastOf(servers, stream); sequence > 0; sequence--) {
            JsonNode data = servers.insist(
                            "$JS.API.STREAM.MSG.GET." + stream,
                            "{'seq':" + sequence + "}",
                            answer -> answer.isSuccess() || answer.payload().contains("10037"))
                    .json()
                    .at("/message/data");
            if (data.isString()) {
                texts.put(sequence, new String(Base64.getDecoder().decode(data.asString()), StandardCharsets.UTF_8));
            }
        }
        return texts;
    }

    private void await(String what, BooleanSupplier isDone) {
        new Deadline(
                        Deadline.WITH_COPIES,
                        copies::nanoTime,
                        () -> IntStream.range(0, 16).forEach(i -> run.accept(TICK)))
                .await(what, isDone);
    }
}
