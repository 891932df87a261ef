package dev.natsbroker.broker.conformance.differential;

import static dev.natsbroker.broker.conformance.differential.Operation.MIRROR;
import static dev.natsbroker.broker.conformance.differential.Operation.STREAM;

import dev.natsbroker.broker.conformance.differential.Operation.Acknowledge;
import dev.natsbroker.broker.conformance.differential.Operation.Batch;
import dev.natsbroker.broker.conformance.differential.Operation.ConfigureConsumer;
import dev.natsbroker.broker.conformance.differential.Operation.ConfigureStream;
import dev.natsbroker.broker.conformance.differential.Operation.DeleteConsumer;
import dev.natsbroker.broker.conformance.differential.Operation.DeleteMessage;
import dev.natsbroker.broker.conformance.differential.Operation.ExpireByAge;
import dev.natsbroker.broker.conformance.differential.Operation.ExpireByTtl;
import dev.natsbroker.broker.conformance.differential.Operation.Get;
import dev.natsbroker.broker.conformance.differential.Operation.GetMany;
import dev.natsbroker.broker.conformance.differential.Operation.Publish;
import dev.natsbroker.broker.conformance.differential.Operation.Pull;
import dev.natsbroker.broker.conformance.differential.Operation.Purge;
import dev.natsbroker.broker.conformance.differential.Operation.ResetConsumer;
import dev.natsbroker.broker.conformance.differential.Operation.Restart;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Draws a scenario from a seed: one stream with few subjects and low limits, so that its features meet often. */
final class ScenarioGenerator {
    private static final int STEPS = 80;
    private static final long HOURS_100 = 360_000_000_000_000L;

    private final SplittableRandom random;
    private final boolean hasMirror;

    /** Whether messages expire. Such a scenario has no message ids, because nobody can see when the duplicate window ends. */
    private final boolean expires;

    /** The part of the stream's configuration that cannot be updated. */
    private final List<String> fixed = new ArrayList<>();

    private ScenarioGenerator(long seed) {
        this.random = new SplittableRandom(seed);
        String retention = oneOf("limits", "limits", "limits", "interest", "workqueue");
        this.hasMirror = retention.equals("limits") && chance(25);
        this.expires = !hasMirror && chance(12);
        fixed.add("'retention':'" + retention + "'");
        maybe(fixed, hasMirror ? 0 : 100, "'allow_direct':true"); // otherwise either stream may answer
        maybe(fixed, 30, "'storage':'memory'");
        maybe(fixed, 15, "'first_seq':7");
        maybe(fixed, expires ? 100 : 30, "'allow_msg_ttl':true");
        maybe(fixed, expires ? 40 : 0, "'subject_delete_marker_ttl':" + HOURS_100);
    }

    static List<Operation> scenario(long seed) {
        return new ScenarioGenerator(seed).draw();
    }

    private List<Operation> draw() {
        List<Operation> scenario = new ArrayList<>(List.of(stream("CREATE")));
        Stream.generate(this::operation).limit(STEPS).forEach(scenario::add);
        if (hasMirror) {
            scenario.add(1 + random.nextInt(STEPS / 3), mirror());
        }
        if (expires) {
            Operation expiry = chance(50) ? new ExpireByAge() : new ExpireByTtl(subject());
            scenario.add(STEPS / 4 + random.nextInt(STEPS / 2), expiry);
        }
        return scenario;
    }

    private Operation operation() {
        return switch (random.nextInt(32)) {
            case 0 -> stream("UPDATE");
            case 1 -> new Restart(random.nextInt(1_000));
            case 2 -> chance(50) ? new DeleteConsumer(consumerName()) : getMany();
            case 3 -> purge();
            case 21 -> chance(40) ? new ResetConsumer(consumerName(), between(1, 15)) : publish(10);
            case 4 -> new DeleteMessage(sequence(), chance(50));
            case 5 -> get();
            case 6, 7, 8 -> consumer();
            case 9, 10, 11 -> batch();
            case 12, 13, 14, 15, 16 -> pull();
            case 17, 18, 19, 20 -> acknowledgement();
            default -> publish(10);
        };
    }

    private Operation stream(String verb) {
        List<String> fields = new ArrayList<>(fixed);
        limits(fields);
        if (chance(30)) {
            fields.add("'discard':'new'");
            if (chance(40) && fields.stream().anyMatch(field -> field.contains("per_subject"))) {
                fields.add("'discard_new_per_subject':true");
            }
        }
        maybe(fields, 8, "'max_msg_size':" + between(40, 140));
        maybe(fields, 70, "'allow_rollup_hdrs':true");
        maybe(fields, 85, "'allow_atomic':true");
        maybe(fields, 10, "'subject_transform':{'src':'S.b','dest':'S.a'}");
        maybe(fields, 25, "'republish':" + republish());
        return new ConfigureStream(verb, STREAM, fields);
    }

    private void limits(List<String> fields) {
        maybe(fields, 40, "'max_msgs':" + between(1, 8));
        maybe(fields, 45, "'max_msgs_per_subject':" + between(1, 3));
        maybe(fields, 20, "'max_bytes':" + between(200, 800));
    }

    private String republish() {
        return oneOf(
                "{'src':'S.>','dest':'copy.>'}",
                "{'src':'S.c.*','dest':'copy.*'}",
                "{'src':'S.>','dest':'copy.>','headers_only':true}");
    }

    private Operation mirror() {
        List<String> fields = new ArrayList<>();
        String origin = "{'name':'S'" + oneOf("", "", ",'filter_subject':'S.c.*'", ",'filter_subject':'S.a'") + "}";
        fields.add("'allow_direct':true");
        limits(fields);
        if (chance(60)) {
            fields.add("'mirror':" + origin);
        } else {
            fields.add("'sources':[" + origin + "]");
            fields.removeIf(field -> field.startsWith("'max_bytes'")); // its last message has to show its progress
        }
        maybe(fields, 50, "'allow_rollup_hdrs':true");
        return new ConfigureStream("CREATE", MIRROR, fields);
    }

    /** @param percent the chance of the most frequent headers */
    private Publish publish(int percent) {
        List<String> headers = new ArrayList<>();
        int rarely = percent / 4;
        maybe(headers, expires ? 0 : percent, "Nats-Msg-Id: " + random.nextInt(6));
        maybe(headers, percent, "Nats-Rollup: " + oneOf("sub", "sub", "sub", "all", "SUB", "foo"));
        maybe(headers, percent, "Key: value");
        maybe(headers, rarely, "Nats-Expected-Last-Sequence: " + oneOf("0", "" + sequence(), "x", ""));
        maybe(headers, rarely * 2, "Nats-Expected-Last-Subject-Sequence: " + oneOf("0", "0", "" + sequence()));
        maybe(headers, rarely, "Nats-Expected-Last-Subject-Sequence-Subject: " + filter());
        maybe(headers, expires ? 0 : rarely, "Nats-Expected-Last-Msg-Id: " + random.nextInt(6));
        maybe(headers, rarely, "Nats-Expected-Stream: " + oneOf(STREAM, "other"));
        maybe(headers, rarely * 2, "Nats-TTL: " + oneOf("200h", "720000", "0", "bogus", expires ? "" : "never"));
        maybe(headers, rarely / 2, "Nats-Incr: 1");
        return new Publish(subject(), headers, random.nextInt(60));
    }

    private Operation batch() {
        List<Publish> messages =
                Stream.generate(() -> publish(5)).limit(between(1, 5)).toList();
        return new Batch(messages, chance(85) ? "1" : oneOf("eob", "eob", "x"));
    }

    private Operation consumer() {
        List<String> fields = new ArrayList<>();
        fields.add("'ack_policy':'" + oneOf("explicit", "explicit", "explicit", "all", "none") + "'");
        if (chance(10)) {
            fields.add("'deliver_policy':'by_start_sequence','opt_start_seq':" + sequence());
        } else {
            maybe(
                    fields,
                    40,
                    "'deliver_policy':'" + oneOf("last", "new", "last_per_subject", "last_per_subject") + "'");
        }
        if (chance(15)) {
            fields.add("'filter_subjects':['S.a','" + oneOf("S.b", "S.c.>", "S.c.d") + "']");
        } else {
            maybe(fields, 75, "'filter_subject':'" + filter() + "'");
        }
        maybe(fields, 25, "'max_ack_pending':" + between(1, 4));
        maybe(fields, 25, "'max_deliver':" + between(1, 3));
        maybe(fields, 10, "'headers_only':true");
        maybe(fields, 5, "'max_batch':2");
        return new ConfigureConsumer(consumerName(), fields);
    }

    private Operation pull() {
        return new Pull(consumerName(), between(1, 4), chance(10) ? between(50, 350) : 0);
    }

    private Operation acknowledgement() {
        return new Acknowledge(
                random.nextInt(6), oneOf("", "+ACK", "+ACK", "-NAK", "-NAK", "-NAK 100h", "+TERM", "+WPI", "bogus"));
    }

    private Operation purge() {
        List<String> fields = new ArrayList<>();
        maybe(fields, 50, "'filter':'" + filter() + "'");
        maybe(fields, 60, chance(50) ? "'seq':" + sequence() : "'keep':" + between(1, 3));
        return new Purge(fields);
    }

    private Operation get() {
        String body = oneOf(
                "{'seq':" + sequence() + "}",
                "{'seq':" + sequence() + ",'no_hdr':true}",
                "{'last_by_subj':'" + filter() + "'}",
                "{'next_by_subj':'" + filter() + "','seq':" + sequence() + "}");
        return new Get(oneOf("STREAM.MSG.GET", "DIRECT.GET"), hasMirror && chance(50) ? MIRROR : STREAM, body);
    }

    private Operation getMany() {
        return new GetMany(oneOf(
                "{'batch':3,'seq':" + sequence() + ",'next_by_subj':'" + filter() + "'}",
                "{'multi_last':['" + filter() + "']}",
                "{'multi_last':['S.a','S.c.*'],'up_to_seq':" + sequence() + "}"));
    }

    private String subject() {
        return oneOf("S.a", "S.a", "S.b", "S.c.d", "S.c.e", "S.c.f");
    }

    private String filter() {
        return oneOf("S.a", "S.b", "S.>", "S.>", "S.*", "S.c.*", "S.c.d");
    }

    private String consumerName() {
        return oneOf("A", "A", "B", "C");
    }

    private int sequence() {
        return between(1, 30);
    }

    private int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private void maybe(List<String> items, int percent, String item) {
        if (chance(percent)) {
            items.add(item);
        }
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
