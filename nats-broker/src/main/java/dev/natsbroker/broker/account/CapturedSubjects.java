package dev.natsbroker.broker.account;

import dev.natsbroker.broker.subject.ConcurrentFilters;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The subjects of an account's streams, on whichever server of the JetStream cluster they run, those of its service imports, and those that a
 * stream of an importing account stores. A stream that records all subjects or inboxes does not count as capturing: it is meant to get what is
 * sent to others. Thread-safe; only changes take a lock.
 */
public final class CapturedSubjects {
    private static final byte[] INBOXES = "_INBOX".getBytes(StandardCharsets.US_ASCII);

    private record OfStream(List<String> subjects, boolean allowsSchedules) {
        static final OfStream NONE = new OfStream(List.of(), false);

        Stream<byte[]> all() {
            return subjects.stream().map(subject -> subject.getBytes(StandardCharsets.UTF_8));
        }

        Stream<byte[]> capturing() {
            return all().filter(CapturedSubjects::isCapturing);
        }

        Stream<byte[]> scheduling() {
            return allowsSchedules ? all() : Stream.empty();
        }
    }

    private final Object changing = new Object();
    private final Map<String, OfStream> byStream = new ConcurrentHashMap<>();
    private final ConcurrentFilters ofStreams = new ConcurrentFilters();
    private final ConcurrentFilters ofSchedules = new ConcurrentFilters();

    /** Importers take it while they hold their own {@link #changing}. It is a second lock, because accounts can import from each other. */
    private final Object changingImporters = new Object();

    private final ConcurrentFilters ofImporters = new ConcurrentFilters();
    private volatile List<StreamImport> streamImports = List.of();
    private volatile ConcurrentFilters ofImports = new ConcurrentFilters();
    private volatile List<ImportedService> imports = List.of();
    private volatile boolean isPartial;

    /** Replaces the subjects of a stream; none if it was deleted. */
    public void ofStream(String name, List<String> subjects, boolean allowsSchedules) {
        OfStream now = new OfStream(subjects, allowsSchedules);
        synchronized (changing) {
            OfStream before = byStream.getOrDefault(name, OfStream.NONE);
            if (!now.equals(before)) {
                // In this order, readers never miss a subject that stays.
                now.capturing().forEach(ofStreams::add);
                now.scheduling().forEach(ofSchedules::add);
                tellExporters(streamImports, now, ConcurrentFilters::add);
                tellExporters(streamImports, before, ConcurrentFilters::remove);
                before.capturing().forEach(ofStreams::remove);
                before.scheduling().forEach(ofSchedules::remove);
                byStream.compute(name, (key, old) -> subjects.isEmpty() ? null : now);
            }
        }
    }

    /** Whether a stream with this name exists, and has subjects. */
    public boolean hasStream(String name) {
        return byStream.containsKey(name);
    }

    /** Replaces all stream imports. */
    public void ofStreamImports(List<StreamImport> now) {
        synchronized (changing) {
            for (OfStream stream : byStream.values()) {
                tellExporters(now, stream, ConcurrentFilters::add);
                tellExporters(streamImports, stream, ConcurrentFilters::remove);
            }
            streamImports = List.copyOf(now);
        }
    }

    /** Gives each exporter the stream's subjects under its own names, so that it need not map the subject of a message. */
    private static void tellExporters(
            List<StreamImport> imports, OfStream stream, BiConsumer<ConcurrentFilters, byte[]> change) {
        for (StreamImport imported : imports) {
            CapturedSubjects exporter = imported.exporter().captured();
            synchronized (exporter.changingImporters) {
                stream.capturing()
                        .map(imported.subjects().reversed()::mapFilter)
                        .filter(Objects::nonNull)
                        .filter(CapturedSubjects::isCapturing)
                        .forEach(filter -> change.accept(exporter.ofImporters, filter));
            }
        }
    }

    /** Replaces all service imports. */
    public void ofImports(List<ImportedService> services) {
        ConcurrentFilters filters = new ConcurrentFilters();
        services.stream()
                .map(ImportedService::filter)
                .filter(CapturedSubjects::isCapturing)
                .forEach(filters::add);
        imports = List.copyOf(services);
        ofImports = filters;
    }

    /** Sets whether messages can reach streams that this server does not know. */
    public void partial(boolean partial) {
        this.isPartial = partial;
    }

    boolean isPartial() {
        return isPartial;
    }

    List<ImportedService> imports() {
        return imports;
    }

    List<StreamImport> streamImports() {
        return streamImports;
    }

    /** Whether a stream or an import gets a message with this subject. Allocates nothing. */
    public boolean match(byte[] subject, int offset, int length) {
        return isAnswered(subject, offset, length) || isStoredByImporter(subject, offset, length);
    }

    boolean isStoredByImporter(byte[] subject, int offset, int length) {
        return !isOfInboxes(subject, offset, length) && ofImporters.match(subject, offset, length);
    }

    /** Like {@link #match}, without the streams of importers, which do not respond in this account. */
    boolean isAnswered(byte[] subject, int offset, int length) {
        return !isOfInboxes(subject, offset, length)
                && (ofStreams.match(subject, offset, length) || ofImports.match(subject, offset, length));
    }

    /** Like {@link #match}, without the service imports. */
    public boolean isStored(byte[] subject, int offset, int length) {
        return !isOfInboxes(subject, offset, length)
                && (ofStreams.match(subject, offset, length) || ofImporters.match(subject, offset, length));
    }

    boolean isImported(byte[] subject, int offset, int length) {
        return ofImports.match(subject, offset, length);
    }

    /** Whether a stream that allows schedules gets a message with this subject. Allocates nothing. */
    boolean takeSchedules(byte[] subject, int offset, int length) {
        return ofSchedules.match(subject, offset, length);
    }

    /** The names of the streams that allow schedules and store this subject. */
    Stream<String> schedulingStreams(byte[] subject) {
        return byStream.entrySet().stream()
                .filter(stream -> stream.getValue().scheduling().anyMatch(filter -> Subjects.matches(filter, subject)))
                .map(Map.Entry::getKey);
    }

    /** Whether a stream or an import gets any message that matches the valid {@code filter}. */
    public boolean overlap(byte[] filter) {
        return streamsOverlap(filter) || ofImports.overlap(filter);
    }

    /** Like {@link #overlap}, without the service imports. */
    public boolean streamsOverlap(byte[] filter) {
        return ofStreams.overlap(filter) || ofImporters.overlap(filter);
    }

    private static boolean isCapturing(byte[] filter) {
        return !(filter.length == 1 && filter[0] == '>') && !isOfInboxes(filter, 0, filter.length);
    }

    private static boolean isOfInboxes(byte[] subject, int offset, int length) {
        return length >= INBOXES.length && Subjects.equal(INBOXES, 0, subject, offset, INBOXES.length);
    }
}
