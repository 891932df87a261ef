package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Distinguishes a full disk from a broken one. The JDK has no exception type for ENOSPC or EDQUOT, only the system's error message, which is
 * localized. So this class obtains that message from the system and, if the failure has a different one, tests whether the disk accepts a
 * write.
 */
final class DiskFullCheck {
    /** The messages for quotas, and for systems without {@link #FULL_DEVICE}. */
    private static final List<String> KNOWN =
            List.of("no space left", "quota exceeded", "not enough space", "disk full", "there is not enough space");

    /** A device of Linux and BSD that is always full. */
    private static final Path FULL_DEVICE = Path.of("/dev/full");

    private static final Optional<String> TEXT_OF_SYSTEM = textOfSystem();

    /** The size of the test write: more than file systems store inline in a file's metadata. */
    private static final int TRIAL_BYTES = 64 << 10;

    private DiskFullCheck() {}

    private static Optional<String> textOfSystem() {
        if (!Files.exists(FULL_DEVICE) || Files.isRegularFile(FULL_DEVICE)) {
            return Optional.empty();
        }
        try (FileChannel full = FileChannel.open(FULL_DEVICE, StandardOpenOption.WRITE)) {
            full.write(ByteBuffer.allocate(1));
            return Optional.empty();
        } catch (IOException e) {
            return e instanceof FileSystemException ? Optional.empty() : Optional.ofNullable(e.getMessage());
        }
    }

    /** Whether {@code failure}, of a change at {@code path}, means that there is no space. */
    static boolean isCauseOf(IOException failure, Path path) {
        String text = textOf(failure);
        return tells(text) || !isOrdinary(failure) && refusesMore(path);
    }

    /**
     * Like {@link #isCauseOf}, for an fsync at {@code path}. Some network file systems report "input/output error" foreverything; then the
     * free space decides.
     */
    static boolean isCauseOfLoss(IOException failure, Path path) {
        return tells(textOf(failure)) || !isOrdinary(failure) && (isFull(path) || refusesMore(path));
    }

    private static boolean isFull(Path path) {
        try {
            return Files.getFileStore(path).getUsableSpace() < TRIAL_BYTES;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether {@code text} is the system's message for a full disk, in any locale. */
    static boolean tells(String text) {
        return TEXT_OF_SYSTEM.filter(text::contains).isPresent() || isKnown(text);
    }

    private static boolean isKnown(String text) {
        return KNOWN.stream().anyMatch(text.toLowerCase(Locale.ROOT)::contains);
    }

    /** Whether the system says that the device is full, and not that a quota is reached or anything else. */
    static boolean tellsOfDevice(IOException failure) {
        String text = textOf(failure);
        return tells(text) && !text.toLowerCase(Locale.ROOT).contains("quota");
    }

    static String textOf(IOException failure) {
        String reason = failure instanceof FileSystemException e ? e.getReason() : failure.getMessage();
        return String.valueOf(reason);
    }

    /** A failure with its own exception type in the JDK (no permission, no such file, closed) is not a full disk. */
    private static boolean isOrdinary(IOException failure) {
        return failure.getClass() != IOException.class && failure.getClass() != FileSystemException.class;
    }

    /** Whether a new file beside {@code path} can be opened, but has no space. */
    private static boolean refusesMore(Path path) {
        Path trial = path.resolveSibling(".trial-" + Long.toHexString(System.nanoTime()));
        try (FileChannel file = FileChannel.open(
                trial, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            return lacksSpace(
                    file, TEXT_OF_SYSTEM.filter(text -> !isKnown(text)).isPresent());
        } catch (IOException e) {
            return false;
        }
    }

    /** @param isLocalized whether the text for a quota is unknown, so that any error may be that; the reports then quote it */
    static boolean lacksSpace(WritableByteChannel file, boolean isLocalized) {
        try {
            ByteBuffer bytes = ByteBuffer.allocate(TRIAL_BYTES);
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
            return false;
        } catch (IOException e) {
            return isLocalized || tells(textOf(e));
        }
    }
}
