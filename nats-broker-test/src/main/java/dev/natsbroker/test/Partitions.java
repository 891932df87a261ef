package dev.natsbroker.test;

import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.monitoring.JetStreamView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The partitioned streams of an account, so that a test can use the names and subjects that its application does. Thread-safe. */
final class Partitions {
    /** The metadata by which a partition names its stream. */
    private static final String WHOLE = "partition.of";

    private static final Pattern PREFIX = Pattern.compile("([^.]+)\\.(\\d+)(?:of\\d+)?\\.");
    private static final Pattern NAME = Pattern.compile("([^.]+)-\\d+");

    private final TestBroker broker;
    private final String account;

    Partitions(TestBroker broker, String account) {
        this.broker = broker;
        this.account = account;
    }

    /** The given name, and the names of the partitions that it stands for. */
    Set<String> namesOf(String stream) {
        Stream<String> partitions =
                all().filter(each -> stream.equals(wholeOf(each))).map(StreamConfig::name);
        return Stream.concat(Stream.of(stream), partitions).collect(Collectors.toSet());
    }

    /** The given subject, and those under which its messages may travel to partitions. */
    List<String> formsOf(String subject) {
        Stream<String> prefixed = all().map(Partitions::wholeOf)
                .filter(Objects::nonNull)
                .distinct()
                .map(whole -> whole + ".*." + subject);
        return Stream.concat(Stream.of(subject), prefixed).toList();
    }

    /** The subject as the application gave it. */
    String withoutPrefix(String subject) {
        Matcher prefix = PREFIX.matcher(subject);
        return prefix.lookingAt() && isPartition(prefix.group(1) + "-" + prefix.group(2), prefix.group(1))
                ? subject.substring(prefix.end())
                : subject;
    }

    /** The subject with the name of the whole stream for that of a partition, as in {@code dead.ORDERS.billing}. */
    String withWholeNames(String subject) {
        return NAME.matcher(subject)
                .replaceAll(name -> Matcher.quoteReplacement(
                        isPartition(name.group(), name.group(1)) ? name.group(1) : name.group()));
    }

    private boolean isPartition(String name, String whole) {
        return all().anyMatch(each -> each.name().equals(name) && whole.equals(wholeOf(each)));
    }

    private static @Nullable String wholeOf(StreamConfig config) {
        Map<String, String> metadata = config.metadata();
        return metadata == null ? null : metadata.get(WHOLE);
    }

    private Stream<StreamConfig> all() {
        return broker.running().stream().flatMap(server -> knownTo(server.view().jetStream()));
    }

    private Stream<StreamConfig> knownTo(@Nullable JetStreamView server) {
        if (server == null) {
            return Stream.empty();
        }
        ClusterNode node = server.cluster();
        if (node == null) {
            JetStreamAccount streams = server.engine().account(account);
            return streams == null
                    ? Stream.empty()
                    : streams.snapshot().stream().map(StreamEntry::config);
        }
        var member = node.member();
        return member == null
                ? Stream.empty()
                : member.meta().catalog().streamsOf(account).stream().map(StreamRecord::config);
    }
}
