package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random accounts, imports and subscriptions, against a naive model of who must receive what. */
class RandomSharingTest {
    private static final int ACCOUNTS = 4;
    private static final List<String> PATTERNS = List.of("x", "y", "*", ">", "x.*", "*.y", "x.>", "*.*", "x.y");
    private static final List<String> SUBJECTS = List.of("x", "y", "x.x", "x.y", "y.y", "x.y.x");

    /** Account {@code owner} has {@code own.<pattern>}; {@code user} knows it as {@code of<owner>.<pattern>}. */
    private record Import(String kind, int owner, int user, String pattern) {}

    private final List<Import> imports = new ArrayList<>();
    private final List<List<String>> filters = new ArrayList<>();
    private final List<TraceClient> listeners = new ArrayList<>();

    @AfterEach
    void close() {
        listeners.forEach(TraceClient::close);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void shouldDeliverWhatTheModelSays(long seed) {
        RandomGenerator random = new Random(seed);
        try (TestServer server = TestServer.start(accounts(random))) {
            for (int account = 0; account < ACCOUNTS; account++) {
                filters.add(IntStream.range(0, 8)
                        .mapToObj(sid -> (sid < 2 ? "*." : start(random)) + any(PATTERNS, random))
                        .toList());
                listeners.add(new TraceClient(
                        server, "u" + account, filters.get(account).toArray(String[]::new)));
            }
            for (int account = 0; account < ACCOUNTS; account++) {
                try (TraceClient publisher = new TraceClient(server, "u" + account)) {
                    for (int i = 0; i < 25; i++) {
                        publishAndCompare(publisher, account, start(random) + any(SUBJECTS, random));
                    }
                }
            }
        }
    }

    private void publishAndCompare(TraceClient publisher, int account, String subject) {
        publisher.send("PUB " + subject + " 0\r\n\r\n");
        List<String> received = new ArrayList<>();
        for (int each = 0; each < ACCOUNTS; each++) {
            for (String line : listeners.get(each).received()) {
                String[] words = line.split(" ", -1);
                if (words[0].endsWith("MSG")) {
                    received.add(each + " " + words[1] + " " + words[2]);
                }
            }
        }
        assertThat(received)
                .as("%s of account %d with %s", subject, account, imports)
                .containsExactlyInAnyOrderElementsOf(model(account, subject));
    }

    private List<String> model(int account, String subject) {
        List<String> expected = new ArrayList<>(listening(account, subject));
        String rest = subject.substring(subject.indexOf('.'));
        for (Import each : imports) {
            if (each.kind.equals("stream") && each.owner == account && matches("own." + each.pattern, subject)) {
                expected.addAll(listening(each.user, "of" + account + rest));
            } else if (each.kind.equals("service")
                    && each.user == account
                    && matches("of" + each.owner + '.' + each.pattern, subject)) {
                expected.addAll(listening(each.owner, "own" + rest));
            }
        }
        return expected;
    }

    private List<String> listening(int account, String subject) {
        List<String> own = filters.get(account);
        return IntStream.range(0, own.size())
                .filter(sid -> matches(own.get(sid), subject))
                .mapToObj(sid -> account + " " + subject + " " + sid)
                .toList();
    }

    private static boolean matches(String filter, String subject) {
        return subject.matches(filter.replace(".", "\\.").replace("*", "[^.]+").replace(">", ".+"));
    }

    /** Accounts import from those before them, so there are no cycles. */
    private String accounts(RandomGenerator random) {
        StringBuilder text = new StringBuilder("accounts {\n");
        for (int user = 0; user < ACCOUNTS; user++) {
            text.append("A%d { users: [{ user: u%d, password: p }]\n".formatted(user, user));
            text.append("exports: [{ stream: \"own.>\" }, { service: \"own.>\" }]\nimports: [\n");
            for (int owner = 0; owner < user; owner++) {
                Import made =
                        new Import(random.nextBoolean() ? "stream" : "service", owner, user, any(PATTERNS, random));
                imports.add(made);
                text.append("{ %s: { account: A%d, subject: \"own.%s\" }, to: \"of%d.%s\" }\n"
                        .formatted(made.kind, owner, made.pattern, owner, made.pattern));
            }
            text.append("] }\n");
        }
        return text.append('}').toString();
    }

    private static String start(RandomGenerator random) {
        return random.nextInt(3) == 0 ? "own." : "of" + random.nextInt(ACCOUNTS - 1) + '.';
    }

    private static String any(List<String> texts, RandomGenerator random) {
        return texts.get(random.nextInt(texts.size()));
    }
}
