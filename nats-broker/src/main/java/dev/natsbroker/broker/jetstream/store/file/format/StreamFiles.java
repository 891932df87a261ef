package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The paths of a stream's files.
 *
 * <pre>
 *   streams/NAME/stream.meta                     the stream's description; exists as long as the stream does
 *                checkpoint                      which of the other files are valid, and how far
 *                msgs/FIRST.seg                  records from sequence FIRST (20 digits) on
 *                msgs/FIRST.GENERATION.seg       the same after a compaction; may be a {@link CompressedSegment}
 *                msgs/FIRST.extents              where a segment continues, once it refers to blob files; see {@link SegmentFile}
 *                msgs/FIRST.extentscopy          its backup
 *                msgs/FIRST.inline               the records of such a segment that are in no blob file
 *                msgs/FIRST-ID.blob              large records from sequence FIRST on, as the log has written them
 *                msgs/FIRST[.GENERATION].idx     index of a sealed segment; derived
 *                msgs/PART.CHECKPOINT.ids        message ids, which may outlive their messages
 *                subjects/, ids/                 the indexes of a large stream; derived
 *                clock                           a note of the stream on its clock and its sources
 *                CHECKPOINT.producers            the producers at that checkpoint, if the stream has ever had one
 *                lost                            sequences that could not be read, if there are any
 *                imported                        segments may have the asset id of an earlier store of the stream
 *                stream.copy                     backup of stream.meta
 *                deletions.copy                  backup of the deletions that the newest segment lists
 *                consumers/NAME.state            a consumer: configuration and snapshot
 *                consumers/NAME.copy             its backup
 *                consumers/NUMBER.pack           up to 128 consumers of a stream that has many
 *                consumers/NUMBER.packcopy       its backup
 *   streams/.deleted-ID                          a deleted stream that is being removed
 * </pre>
 *
 * @param directory the stream's directory
 */
public record StreamFiles(Path directory) {
    private static final Pattern SEGMENT = Pattern.compile("(\\d{20})(?:\\.(\\d{1,9}))?\\.seg");
    private static final Pattern INDEX = Pattern.compile("(\\d{20})(?:\\.(\\d{1,9}))?\\.idx");
    private static final Pattern IDS = Pattern.compile("(\\d{1,18})\\.(\\d{1,18})\\.ids");
    private static final Pattern PRODUCERS = Pattern.compile("(\\d{1,18})\\.producers");

    private static final String STATE = ".state";
    private static final String COPY = ".copy";
    private static final String PACK = ".pack";
    private static final String PACK_COPY = ".packcopy";
    private static final String REST = ".rest";
    private static final String EXTENTS = ".extents";
    private static final String EXTENTS_COPY = ".extentscopy";
    private static final String INLINE = ".inline";
    private static final int SEQUENCE_DIGITS = 20;

    /** The first sequence and the generation in a segment's file name. */
    public record SegmentName(long first, int generation) {}

    /** The part number and the checkpoint number in the name of a message id file. */
    public record PartName(long part, long checkpoint) {}

    public Path meta() {
        return directory.resolve("stream.meta");
    }

    /** The backup of {@link #meta}, in case that is damaged. */
    public Path metaCopy() {
        return directory.resolve("stream.copy");
    }

    public Path checkpoint() {
        return directory.resolve("checkpoint");
    }

    public Path note() {
        return directory.resolve("clock");
    }

    public Path producers(long checkpoint) {
        return directory.resolve(checkpoint + ".producers");
    }

    /** The checkpoint in the name of a file of producers; -1 for any other file. */
    public static long checkpointOfProducers(Path path) {
        Matcher matcher = PRODUCERS.matcher(String.valueOf(path.getFileName()));
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : -1;
    }

    /** A marker that exists if the store was created by a {@code StoreExport}. */
    public Path imported() {
        return directory.resolve("imported");
    }

    public Path lost() {
        return directory.resolve("lost");
    }

    /** The backup of the newest segment's deletions, in case that is damaged. */
    public Path deletions() {
        return directory.resolve("deletions.copy");
    }

    public Path messages() {
        return directory.resolve("msgs");
    }

    public Path consumers() {
        return directory.resolve("consumers");
    }

    /** The directory of the subject index, which only a large stream has. */
    public Path subjectRuns() {
        return directory.resolve("subjects");
    }

    /** The directory of the index of message ids, which only a large stream has. */
    public Path idRuns() {
        return directory.resolve("ids");
    }

    public Path consumer(String name) {
        return consumers().resolve(StoreNames.encode(name) + STATE);
    }

    public Path pack(int number) {
        return consumers().resolve(number + PACK);
    }

    /** The backup of a consumer's file or of a pack, in case that is damaged. */
    public Path consumerCopy(Path original) {
        return isPack(original) ? withSuffix(original, PACK, PACK_COPY) : withSuffix(original, STATE, COPY);
    }

    /** The consumer file or pack that a backup belongs to, or null if {@code copy} is not a backup. */
    public @Nullable Path consumerOfCopy(Path copy) {
        if (copy.toString().endsWith(PACK_COPY)) {
            return withSuffix(copy, PACK_COPY, PACK);
        }
        return copy.toString().endsWith(COPY) ? withSuffix(copy, COPY, STATE) : null;
    }

    private Path withSuffix(Path path, String old, String suffix) {
        String name = String.valueOf(path.getFileName());
        return consumers().resolve(name.substring(0, name.length() - old.length()) + suffix);
    }

    public static boolean isPack(Path path) {
        return path.toString().endsWith(PACK);
    }

    public static boolean isConsumer(Path path) {
        return path.toString().endsWith(STATE);
    }

    public Path segment(long first, int generation) {
        return messages().resolve(base(first, generation) + ".seg");
    }

    public Path index(long first, int generation) {
        return messages().resolve(base(first, generation) + ".idx");
    }

    static Path extentsOf(Path segment) {
        return beside(segment, EXTENTS);
    }

    static Path extentsCopyOf(Path segment) {
        return beside(segment, EXTENTS_COPY);
    }

    public static Path inlineOf(Path segment) {
        return beside(segment, INLINE);
    }

    /** The files that a segment may have beside its own once it refers to blob files. */
    public static List<Path> companionsOf(Path segment) {
        return List.of(extentsOf(segment), extentsCopyOf(segment), inlineOf(segment));
    }

    /** The segment of which a file is a {@linkplain #companionsOf companion}; null for any other file. */
    public static @Nullable Path segmentOfCompanion(Path path) {
        String name = path.toString();
        if (!name.endsWith(EXTENTS) && !name.endsWith(EXTENTS_COPY) && !name.endsWith(INLINE)) {
            return null;
        }
        Path segment = beside(path, ".seg");
        return segmentName(segment) == null ? null : segment;
    }

    private static Path beside(Path file, String suffix) {
        String name = String.valueOf(file.getFileName());
        return file.resolveSibling(name.substring(0, name.lastIndexOf('.')) + suffix);
    }

    /** A marker that exists while erased messages are in blob files that there was no space to copy. */
    public Path postponedErasure() {
        return messages().resolve("erasing");
    }

    /** The file that holds segment data beyond the checkpoint, during a recovery with a damaged journal. */
    public Path rest(long first) {
        return messages().resolve(base(first, 0) + REST);
    }

    public static boolean isRest(Path path) {
        return path.toString().endsWith(REST);
    }

    public Path ids(long part, long checkpoint) {
        return messages().resolve(part + "." + checkpoint + ".ids");
    }

    public static @Nullable PartName idsName(Path path) {
        if (!path.toString().endsWith(".ids")) {
            return null;
        }
        Matcher matcher = IDS.matcher(String.valueOf(path.getFileName()));
        return matcher.matches()
                ? new PartName(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)))
                : null;
    }

    static String base(long first, int generation) {
        String digits = Long.toString(first);
        String base = "0".repeat(SEQUENCE_DIGITS - digits.length()) + digits;
        return generation == 0 ? base : base + "." + generation;
    }

    public static @Nullable SegmentName segmentName(Path path) {
        return name(SEGMENT, path);
    }

    public static @Nullable SegmentName indexName(Path path) {
        return name(INDEX, path);
    }

    private static @Nullable SegmentName name(Pattern pattern, Path path) {
        Matcher matcher = pattern.matcher(String.valueOf(path.getFileName()));
        if (!matcher.matches()) {
            return null;
        }
        try {
            String generation = matcher.group(2);
            return new SegmentName(
                    Long.parseLong(matcher.group(1)), generation == null ? 0 : Integer.parseInt(generation));
        } catch (NumberFormatException e) {
            return null; // 20 digits that overflow a long: not one of our files
        }
    }

    public Path trash(Disk disk, long asset) {
        return Folders.unusedTrash(disk, directory, Long.toString(asset));
    }

    /** Syncs the stream's directories. */
    public void sync(Disk disk) throws IOException {
        disk.syncDirectory(messages());
        disk.syncDirectory(consumers());
        disk.syncDirectory(directory());
    }
}
