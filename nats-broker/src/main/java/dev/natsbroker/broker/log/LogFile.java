package dev.natsbroker.broker.log;

import dev.natsbroker.broker.text.GoFileError;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Appends log lines to a file. A file that exceeds its size limit is rotated: it is renamed with the local time in nanosecond precision as a
 * suffix, and a new file is started. The oldest rotated files are deleted, so that at most the configured number remain, including the current
 * file (as in nats-server).
 */
public final class LogFile implements LogDestination {
    private static final DateTimeFormatter ASIDE = DateTimeFormatter.ofPattern(".yyyy.MM.dd.HH.mm.ss.nnnnnnnnn");
    private static final Pattern ASIDE_PATTERN =
            Pattern.compile("\\.\\d{4}\\.\\d{2}\\.\\d{2}\\.\\d{2}\\.\\d{2}\\.\\d{2}(\\.\\d{1,9})?");

    private final Path file;
    private final InstantSource clock;
    private final LogLine line;
    private final long sizeLimitBytes;
    private final int filesMax;
    private long nextLimitBytes;
    private long sizeBytes;
    /** The open file; null if a new file could not be opened, which is retried on the next line. */
    private @Nullable OutputStream out;

    /**
     * Opens the file, and creates it if it is missing.
     *
     * @param sizeLimitBytes the size beyond which the file is rotated; 0 for no limit
     * @param filesMax how many files are kept, the current one included; 0 for all
     */
    public LogFile(Path file, long sizeLimitBytes, int filesMax, LogLine line, InstantSource clock) throws IOException {
        this.file = file;
        this.clock = clock;
        this.line = line;
        this.sizeLimitBytes = sizeLimitBytes;
        this.filesMax = filesMax;
        this.nextLimitBytes = sizeLimitBytes;
        open();
        if (isFull()) {
            write(Severity.INFO, "Rotating logfile...");
        }
    }

    /** A plain stream, because a file channel would be closed by the interrupt of any thread that logs. */
    private OutputStream open() throws IOException {
        createIfMissing();
        OutputStream opened = new FileOutputStream(file.toFile(), true);
        out = opened;
        sizeBytes = Files.size(file);
        return opened;
    }

    private void createIfMissing() throws IOException {
        if (Files.exists(file)) {
            return;
        }
        try {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
            } else {
                Files.createFile(file);
            }
        } catch (FileAlreadyExistsException e) {
            return; // another process created it first, or it is a dangling symbolic link
        }
    }

    @Override
    public void write(Severity level, String text) throws IOException {
        append(level, text);
        if (isFull()) {
            rotate();
        }
    }

    private boolean isFull() {
        return sizeLimitBytes > 0 && sizeBytes > nextLimitBytes;
    }

    private void append(Severity level, String text) throws IOException {
        line.format(level, text);
        OutputStream current = out == null ? open() : out;
        current.write(line.bytes(), 0, line.length());
        sizeBytes += line.length();
    }

    private void rotate() throws IOException {
        LocalDateTime now = LocalDateTime.ofInstant(clock.instant(), ZoneId.systemDefault());
        Path aside = file.resolveSibling(file.getFileName() + ASIDE.format(now));
        close();
        try {
            Files.move(file, aside);
        } catch (IOException e) {
            nextLimitBytes = sizeBytes * 2;
            append(
                    Severity.ERROR,
                    "Unable to rotate log (" + GoFileError.describe("rename", file, e)
                            + "), will attempt next rotation at size " + nextLimitBytes);
            return;
        }
        nextLimitBytes = sizeLimitBytes;
        append(Severity.INFO, "Rotated log, backup saved as \"" + aside + "\"");
        if (filesMax > 0) {
            removeOldest();
        }
    }

    private void removeOldest() throws IOException {
        List<Path> aside;
        try {
            aside = filesPutAside();
        } catch (IOException e) {
            append(
                    Severity.ERROR,
                    "Unable to read directory for log purge (" + GoFileError.describe("open", folder(), e)
                            + "), will attempt next rotation");
            return;
        }
        for (Path old : aside.subList(0, Math.max(0, aside.size() - (filesMax - 1)))) {
            try {
                Files.deleteIfExists(old);
            } catch (IOException e) {
                append(
                        Severity.ERROR,
                        "Unable to remove backup log file (" + GoFileError.describe("remove", old, e)
                                + "), will attempt next rotation");
                return;
            }
            append(Severity.INFO, "Purged log file \"" + old.getFileName() + "\"");
        }
    }

    /** The rotated files, oldest first: the names sort by their timestamps. */
    private List<Path> filesPutAside() throws IOException {
        String name = file.getFileName().toString();
        try (Stream<Path> files = Files.list(folder())) {
            return files.filter(path -> isAside(path.getFileName().toString(), name))
                    .filter(path -> !Files.isDirectory(path))
                    .sorted()
                    .toList();
        }
    }

    private static boolean isAside(String candidate, String name) {
        return candidate.startsWith(name)
                && ASIDE_PATTERN.matcher(candidate.substring(name.length())).matches();
    }

    private Path folder() {
        Path parent = file.getParent();
        return parent == null ? Path.of("") : parent;
    }

    @Override
    public void close() throws IOException {
        OutputStream current = out;
        out = null;
        if (current != null) {
            current.close();
        }
    }
}
