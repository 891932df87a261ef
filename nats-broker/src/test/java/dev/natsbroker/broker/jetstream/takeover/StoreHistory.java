package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.conformance.ReferenceServer;
import dev.natsbroker.broker.runtime.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Does to the stores of nats-server what their operators do in a year, chosen and ordered by a seed. {@link History} adds the work of applications. */
final class StoreHistory {
    static final String LOST_MEMBER = "S4";

    private static final List<String> KEYS = List.of("", "key: first", "key: second, prev_key: first");
    private static final List<String> AWKWARD_NAMES = List.of("lock", "reserve", "journal", "accounts", "cluster");

    /** A stream whose files nats-server may have left behind. */
    record Abandoned(String account, String stream) {
        String label() {
            return "'" + account + " > " + stream + "'";
        }
    }

    private interface Event {
        void happen() throws Exception;
    }

    final List<String> servers;
    final TestAccounts accounts;

    /** The consumers that nats-server has files of, but does not serve. */
    final List<String> droppedConsumers = new ArrayList<>();

    private final Deployment deployment;
    private final Random random;
    private final History applications;
    private final List<ReferenceServer> running = new ArrayList<>();
    private final List<Abandoned> abandoned = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private int key;

    StoreHistory(Deployment deployment, long seed, boolean isCluster, boolean isOperated) {
        this.deployment = isCluster ? deployment.clustered() : deployment;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.servers = isCluster ? List.of("S1", "S2", "S3") : List.of("S1");
        this.accounts = new TestAccounts(isOperated);
        this.applications = new History(seed, servers.size(), accounts);
    }

    /** Leaves nats-server running. */
    void play() throws Exception {
        accounts.put("a", "A");
        accounts.put("b", AWKWARD_NAMES.get(random.nextInt(AWKWARD_NAMES.size())));
        accounts.put("c", "C");
        start();
        renameSystemAccount();
        applications.create(port());
        List<Event> possible =
                new ArrayList<>(List.of(this::recreateStream, this::kill, this::encrypt, this::giveUpAccount));
        possible.addAll(isCluster() ? List.of(this::scaleStream, this::moveStream) : List.of());
        Collections.shuffle(possible, random);
        for (Event event : possible.subList(0, 2 + random.nextInt(3))) {
            applications.play(port(), 40);
            event.happen();
        }
        applications.play(port(), 40);
        if (isCluster()) {
            loseMember();
        } else if (key > 0) {
            changeKey();
        }
    }

    /** A cluster begins a new catalog, which lacks all earlier streams. */
    private void renameSystemAccount() throws Exception {
        fill("a", "EARLY", servers.size(), "");
        if (isCluster()) {
            abandoned.add(new Abandoned(accounts.nameOf("a"), "EARLY"));
        }
        accounts.renameSystemAccount(random.nextBoolean() ? "ADMIN" : "ZENTRALE");
        restart(false);
    }

    private void giveUpAccount() throws Exception {
        fill("c", "FORGOTTEN", servers.size(), "");
        abandoned.add(new Abandoned(accounts.nameOf("c"), "FORGOTTEN"));
        if (random.nextBoolean()) {
            events.add("account renamed");
            accounts.put("c", "D");
        } else {
            events.add("account removed");
            accounts.remove("c");
        }
        restart(false);
    }

    private void recreateStream() throws Exception {
        events.add("streams deleted");
        for (String stream : List.of("AGAIN", "DELETED")) {
            fill("a", stream, servers.size(), "");
            api("STREAM.DELETE." + stream, "");
        }
        fill("a", "AGAIN", 1, "");
    }

    /** After a restart, because nats-server would forget acknowledgements of the work queues, which the applications count on. */
    private void kill() throws Exception {
        events.add("killed");
        restart(false);
        fill("a", "KILLED", servers.size(), ",'compression':'s2'");
        restart(true);
    }

    private void encrypt() throws Exception {
        events.add("encrypted");
        key = 1;
        restart(false);
    }

    /** Comes last: nats-server leaves its consumers with the previous key, and no longer serves them itself. 2.9 cannot change a key. */
    private void changeKey() throws Exception {
        if (!running.get(0).ask("/varz").path("version").asString().startsWith("2.9.")) {
            events.add("key changed");
            served().keySet().stream().filter(asset -> asset.contains(".")).forEach(droppedConsumers::add);
            key = 2;
            restart(false);
        }
        restart(false); // only now does it show the creation times that it has written with a new key
        droppedConsumers.removeAll(served().keySet());
        droppedConsumers.removeIf(consumer -> !hasFiles(consumer)); // 2.11 to 2.14 delete them
    }

    private boolean hasFiles(String consumer) {
        String path = "/streams/" + consumer.replace(".", "/obs/") + "/meta.inf";
        return Stream.of("a", "b")
                .anyMatch(user -> Files.exists(deployment.store(servers.get(0)).resolve(accounts.nameOf(user) + path)));
    }

    private void scaleStream() throws Exception {
        int replicas = random.nextBoolean() ? 1 : 3;
        events.add("scaled to " + replicas);
        fill("a", "SCALED", 4 - replicas, "");
        api("STREAM.UPDATE.SCALED", configOf("SCALED", replicas, ""));
        awaitPlaced("SCALED", replicas, "S.");
    }

    private void moveStream() throws Exception {
        events.add("moved");
        fill("a", "MOVED", 1, ",'placement':{'tags':['S1']}");
        api("STREAM.UPDATE.MOVED", configOf("MOVED", 1, ",'placement':{'tags':['S2']}"));
        awaitPlaced("MOVED", 1, "S2");
    }

    /** It is never removed. As the least loaded server, it gets a replica of a new stream. */
    private void loseMember() throws Exception {
        events.add("member lost");
        ReferenceServer lost = deployment.startReference(LOST_MEMBER);
        awaitMembers(servers.size() + 1);
        if (random.nextInt(4) > 0) {
            events.add("with a replica");
            fill("a", "SPREAD", 3, "");
        }
        deployment.stop(lost, false);
    }

    private void awaitPlaced(String stream, int replicas, String leader) {
        Await.success(() -> stream + " is placed", () -> {
            JsonNode cluster = api("STREAM.INFO." + stream, "").path("cluster");
            if (!cluster.path("leader").asString("").matches(leader)
                    || cluster.has("desired")
                    || !cluster.findValuesAsString("current").equals(Collections.nCopies(replicas - 1, "true"))) {
                throw new IllegalStateException(cluster.toString());
            }
            return cluster;
        });
    }

    private void fill(String user, String stream, int replicas, String fields) throws Exception {
        try (AccountClient client = accounts.at(port(), user)) {
            client.api("STREAM.CREATE." + stream, configOf(stream, replicas, fields));
            for (int count = 1 + random.nextInt(20); count > 0; count--) {
                client.publish(stream, "message " + count);
            }
        }
    }

    private static String configOf(String stream, int replicas, String fields) {
        return "{'name':'%s','num_replicas':%d%s}".formatted(stream, replicas, fields);
    }

    private JsonNode api(String name, String body) throws Exception {
        try (AccountClient client = accounts.at(port(), "a")) {
            return client.api(name, body);
        }
    }

    private void restart(boolean kill) throws Exception {
        stop(kill);
        start();
    }

    void stop(boolean kill) {
        running.forEach(server -> deployment.stop(server, kill));
        running.clear();
    }

    /** Returns when all streams and consumers respond. */
    void start() throws Exception {
        deployment.accounts(accounts.configuration()).encrypted(KEYS.get(key));
        try (ServerSocket nobody = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            running.add(deployment.startReference(servers.get(0), nobody.getLocalPort()));
        }
        servers.stream().skip(1).map(deployment::startReference).forEach(running::add);
        if (isCluster()) {
            awaitMembers(servers.size());
            served();
        }
    }

    private void awaitMembers(int count) {
        Await.until(
                "the meta leader has " + count + " members",
                () -> running.stream()
                        .map(server -> server.ask("/jsz").path("meta_cluster").findValuesAsString("current"))
                        .anyMatch(current -> Collections.frequency(current, "true") >= count - 1));
    }

    Map<String, String> served() throws Exception {
        return AccountClient.describeAll(port(), accounts);
    }

    /** Whether nats-server calls itself healthy. */
    boolean isHealthy() {
        return running.stream()
                .allMatch(server ->
                        server.ask("/healthz").path("status").asString().equals("ok"));
    }

    /** The labels of the abandoned streams of which this server has files. */
    List<String> abandonedOn(String server) {
        return abandoned.stream()
                .filter(each -> Files.exists(
                        deployment.store(server).resolve(each.account + "/streams/" + each.stream + "/meta.inf")))
                .map(Abandoned::label)
                .toList();
    }

    boolean isCluster() {
        return servers.size() > 1;
    }

    private int port() {
        return running.get(0).port();
    }

    @Override
    public String toString() {
        return events.toString();
    }
}
