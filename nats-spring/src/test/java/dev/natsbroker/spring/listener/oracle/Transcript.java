package dev.natsbroker.spring.listener.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import io.nats.client.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a listener has called, and what it has answered. Thread-safe. */
final class Transcript implements ListenerObservation {
    private static final String RANGES = "+ACKS ";

    private final ThreadLocal<Boolean> isObserved = ThreadLocal.withInitial(() -> false);

    /** The calls, in the parentheses of their observations. */
    private final StringBuilder calls = new StringBuilder();

    private final Map<Long, List<String>> failures = new TreeMap<>();
    private final Map<Long, List<String>> answers = new TreeMap<>();

    synchronized void note(String call) {
        calls.append(call);
    }

    synchronized void failed(Message message, Throwable failure, long attempts) {
        String text = attempts + " " + nameOf(failure) + (isObserved.get() ? "" : " unobserved");
        add(failures, message.metaData().streamSequence(), text);
    }

    /** How acks are joined into ranges depends on timing, so a range counts as an ack for each of its messages. */
    synchronized void answered(Message answer) {
        String text = new String(answer.getData(), UTF_8);
        String ack = answer.getReplyTo() == null ? "ack" : "confirmed ack";
        if (text.startsWith(RANGES)) {
            for (String range : text.substring(RANGES.length()).split(",", -1)) {
                String[] ends = range.split("-", -1);
                for (long each = Long.parseLong(ends[0]); each <= Long.parseLong(ends[ends.length - 1]); each++) {
                    add(answers, each, ack);
                }
            }
        } else if (!text.equals("+WPI")) {
            String[] tokens = answer.getSubject().split("\\.", -1);
            add(answers, Long.parseLong(tokens[5]), text.equals("+ACK") ? ack : shorten(text));
        }
    }

    private static String shorten(String answer) {
        return answer.replaceAll("(?s)-NAK .*?(\\d+)000000000.*", "nak $1 s")
                .replace("-NAK", "nak")
                .replaceAll("(?s)\\+TERM .*\"dead_letter\":false.*", "term")
                .replaceAll("(?s)\\+TERM \\{.*?\\.(\\w+(Exception|Error)).*", "dead letter for $1")
                .replaceAll("(?s)\\+TERM (\\w+: )?(.*?\\.(\\w+(Exception|Error)))?.*", "term $1$3")
                .strip();
    }

    private static void add(Map<Long, List<String>> lists, long sequence, String text) {
        lists.computeIfAbsent(sequence, key -> new ArrayList<>()).add(text);
    }

    private static String nameOf(Throwable failure) {
        return failure.getClass().getSimpleName().replace("Exception", "");
    }

    @Override
    public Processing start(NatsListenerContainer container, String source, Message message) {
        note("(");
        return new Processing() {
            @Override
            public Scope enter() {
                isObserved.set(true);
                return isObserved::remove;
            }

            @Override
            public void stop(@Nullable Throwable failure) {
                note(failure == null ? ") " : " " + nameOf(failure) + ") ");
            }
        };
    }

    synchronized List<String> lines() {
        return List.of(
                "  calls: " + calls.toString().strip(),
                "  errors: " + textOf(failures),
                "  answers: " + textOf(answers));
    }

    private static String textOf(Map<Long, List<String>> lists) {
        return lists.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" ", "{", "}"));
    }
}
