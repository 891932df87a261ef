package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Decides which segments are compressed. A {@link Compaction} does that, so the new file takes effect with a checkpoint. Used on the stream's lane.
 *
 * @param setting whether the stream and the server ask for it now
 */
record SegmentCompression(StoreContext context, FileStoreOptions options, Segments segments, BooleanSupplier setting) {

    /** Whether compactions write compressed files. */
    boolean isOn() {
        return setting.getAsBoolean();
    }

    /** The sealed segments that wait to be compressed, oldest first. */
    List<Segment> due() {
        return mayBegin()
                ? segments.all().stream()
                        .filter(each -> each.sealed
                                && each.written == each.length
                                && each != segments.newest()
                                && canBeCompressed(each))
                        .toList()
                : List.of();
    }

    /** Whether the newest segment is worth sealing early, if no append comes that would fill it. */
    boolean endsNewest() {
        Segment newest = segments.newest();
        return newest != null && newest.bytes >= options.compressedBytesMin() && canBeCompressed(newest) && mayBegin();
    }

    /** The new file needs space before the old one frees any, and a repair may write a segment many times. */
    private boolean mayBegin() {
        return isOn() && !context.log().isFull() && context.missing().isEmpty();
    }

    private static boolean canBeCompressed(Segment segment) {
        return !segment.compressed && !segment.damaged && segment.messages > 0 && segment.backoffTicks == 0;
    }
}
