package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where the files of a stream lie.
 *
 * <pre>
 *   streams/NAME/stream.meta                     what the stream is; there from the moment it exists
 *                checkpoint                      what of the rest counts
 *                msgs/FIRST.seg                  records from sequence FIRST (20 digits) on
 *                msgs/FIRST.GENERATION.seg       the same after a compaction
 *                msgs/FIRST[.GENERATION].idx     index of a sealed segment; derived
 *                msgs/PART.CHECKPOINT.ids        ids of messages, which may have left
 *                clock                           a note of the stream on its clock and its sources
 *                lost                            sequences that could not be read, if there are any
 *                imported                        segments may have the number of an earlier store of the stream
 *                stream.copy                     stream.meta once more
 *                deletions.copy                  what the newest segment lists as deleted, once more
 *                consumers/NAME.state            a consumer: configuration and snapshot
 *                consumers/NAME.copy             the same once more
 *   streams/.deleted-ID                          a deleted stream that is being removed
 * </pre>
 *
 * @param directory the stream's directory
 */
public record StreamFiles(Path directory) {
    private static final Pattern SEGMENT = Pattern.compile("(\\d{20})(?:\\.(\\d{1,9}))?\\.seg");
    private static final Pattern INDEX = Pattern.compile("(\\d{20})(?:\\.(\\d{1,9}))?\\.idx");
    private static final Pattern IDS = Pattern.compile("(\\d{1,18})\\.(\\d{1,18})\\.ids");
    private static final String TRASH = ".deleted-";
    private static final String STATE = ".state";
    private static final String COPY = ".copy";
    private static final String REST = ".rest";
    private static final int SEQUENCE_DIGITS = 20;

    /** The first sequence and the generation that a segment's name tells. */
    public record SegmentName(long first, int generation) {}

    /** The part of the message ids and the checkpoint that wrote it, which a file's name tells. */
    public record PartName(long part, long checkpoint) {}

    public Path meta() {
        return directory.resolve("stream.meta");
    }

    /** What stands in {@link #meta}, for the day on which that is damaged. */
    public Path metaCopy() {
        return directory.resolve("stream.copy");
    }

    public Path checkpoint() {
        return directory.resolve("checkpoint");
    }

    public Path note() {
        return directory.resolve("clock");
    }

    /** Is there if the store has begun as a {@code StoreExport}. */
    public Path imported() {
        return directory.resolve("imported");
    }

    public Path lost() {
        return directory.resolve("lost");
    }

    /** What the newest segment tells of deletions, for the day on which that is damaged. */
    public Path deletions() {
        return directory.resolve("deletions.copy");
    }

    public Path messages() {
        return directory.resolve("msgs");
    }

    public Path consumers() {
        return directory.resolve("consumers");
    }

    public Path consumer(String name) {
        return consumers().resolve(StoreNames.encode(name) + STATE);
    }

    /** What stands in a consumer's file, for the day on which that is damaged. */
    public Path consumerCopy(Path state) {
        String name = String.valueOf(state.getFileName());
        return consumers().resolve(name.substring(0, name.length() - STATE.length()) + COPY);
    }

    /** The consumer's file that goes with a copy, or null if it is none. */
    public @Nullable Path consumerOfCopy(Path copy) {
        String name = String.valueOf(copy.getFileName());
        return name.endsWith(COPY)
                ? consumers().resolve(name.substring(0, name.length() - COPY.length()) + STATE)
                : null;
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

    /** What segments held beyond the checkpoint, while a recovery with a damaged journal runs. */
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

    private static String base(long first, int generation) {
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
            return null; // 20 digits beyond a long: none of ours
        }
    }

    public Path trash(long asset) {
        return directory.resolveSibling(TRASH + asset);
    }

    public static boolean isTrash(Path path) {
        return String.valueOf(path.getFileName()).startsWith(TRASH);
    }

    /** Makes the names of all files survive a loss of power. */
    public void sync(Disk disk) throws IOException {
        disk.syncDirectory(messages());
        disk.syncDirectory(consumers());
        disk.syncDirectory(directory());
    }
}
