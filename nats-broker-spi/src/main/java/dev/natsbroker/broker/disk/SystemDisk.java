package dev.natsbroker.broker.disk;

import java.io.EOFException;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The file system of the process. */
final class SystemDisk implements Disk {
    static final SystemDisk INSTANCE = new SystemDisk();
    /** EINVAL and ENOTSUP, which the JDK reports only by their message. In another language the sync counts as failed. */
    private static final Set<String> NO_DIRECTORY_SYNC = Set.of("Invalid argument", "Operation not supported");

    /**
     * Looked up by name: not every JVM has its module. The JDK for Windows opens a second handle for this option and never closes it, so the
     * file could not be deleted, nor its directory renamed.
     */
    private static final Optional<OpenOption> DIRECT =
            File.separatorChar == '\\' ? Optional.empty() : optionOf("com.sun.nio.file.ExtendedOpenOption", "DIRECT");

    /** Provided by Linux; another machine that takes over the store has a different id. */
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private static final int DELETE_STEP_BYTES = 1 << 20;

    private SystemDisk() {}

    @Override
    public StoreLock lock(Path directory) throws IOException {
        return StoreLock.take(directory);
    }

    @Override
    public String bootId() {
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public String attachmentId(Path path) {
        return BlockDevices.LINUX.attachmentOf(path);
    }

    private static Optional<OpenOption> optionOf(String type, String name) {
        try {
            return Arrays.stream(Class.forName(type).getEnumConstants())
                    .filter(option -> option.toString().equals(name))
                    .map(OpenOption.class::cast)
                    .findFirst();
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        try {
            return new SystemDiskFile(
                    path, channel(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
        } catch (IOException e) {
            throw tellingSpace("make", path, e);
        }
    }

    private static FileChannel channel(Path path, OpenOption... options) throws IOException {
        return withReserve(() -> PrivateFiles.open(path, options));
    }

    private static <T> T withReserve(DescriptorReserve.Opener<T> opener) throws IOException {
        try {
            return opener.open();
        } catch (IOException e) {
            return DescriptorReserve.ofProcess().retry(opener, e);
        }
    }

    @Override
    public @Nullable DiskFile openUncached(Path path, int pageBytes) throws IOException {
        if (DIRECT.isEmpty()) {
            return null;
        }
        FileChannel channel = openDirect(path, DIRECT.get());
        if (channel == null || canRead(channel, pageBytes)) {
            return channel == null ? null : new SystemDiskFile(path, channel);
        }
        channel.close();
        return null;
    }

    private static @Nullable FileChannel openDirect(Path path, OpenOption direct) {
        try {
            return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, direct);
        } catch (RuntimeException | IOException e) {
            return null; // the file can be opened, so the option is unsupported
        }
    }

    /** Some file systems accept the option but reject the I/O, or require larger pages; the channel checks the size itself. */
    private static boolean canRead(FileChannel channel, int pageBytes) {
        try {
            ByteBuffer page = ByteBuffer.allocateDirect(2 * pageBytes).alignedSlice(pageBytes);
            channel.read(page.limit(pageBytes), 0);
            return true;
        } catch (RuntimeException | IOException e) {
            return false;
        }
    }

    /** A directory entry needs space too. */
    private static IOException tellingSpace(String what, Path path, IOException e) {
        return DiskFullCheck.isCauseOf(e, path) ? new DiskFullException("No space to " + what + " " + path, e) : e;
    }

    @Override
    public DiskFile openExisting(Path path) throws IOException {
        return new SystemDiskFile(path, channel(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    /** Avoids a channel, which costs more to set up: startup reads several small files for each stream. */
    @Override
    public byte[] read(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            byte[] bytes = new byte[(int) Math.min(file.length(), READ_BYTES_MAX)];
            file.readFully(bytes);
            return bytes;
        } catch (FileNotFoundException | EOFException e) {
            return Disk.super.read(path); // which distinguishes the causes
        }
    }

    @Override
    public boolean exists(Path path) {
        return mayBe(path, any -> true);
    }

    @Override
    public boolean isDirectory(Path path) {
        return mayBe(path, BasicFileAttributes::isDirectory);
    }

    /** Unlike {@link Files#exists}, it takes no denial or error of the device for absence: the caller goes on to open the path, and gets that error. */
    private static boolean mayBe(Path path, Predicate<BasicFileAttributes> wanted) {
        try {
            return wanted.test(Files.readAttributes(path, BasicFileAttributes.class));
        } catch (NoSuchFileException e) {
            return false;
        } catch (AccessDeniedException e) {
            return true;
        } catch (IOException e) {
            return !Files.isSymbolicLink(path)
                    && Stream.iterate(path.getParent(), Objects::nonNull, Path::getParent)
                            .noneMatch(Files::isRegularFile);
        }
    }

    /** Avoids {@link File#list}, which is faster but treats an I/O error as the end of the list. */
    @Override
    public List<Path> list(Path directory) throws IOException {
        if (!isDirectory(directory)) {
            return List.of(); // opening a named pipe would block forever
        }
        List<Path> paths = new ArrayList<>();
        try (DirectoryStream<Path> entries = withReserve(() -> Files.newDirectoryStream(directory))) {
            entries.forEach(paths::add);
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        Collections.sort(paths);
        return paths;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        try {
            PrivateFiles.createDirectories(directory);
        } catch (IOException e) {
            throw tellingSpace("make", directory, e);
        }
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw tellingSpace("rename " + from + " to", to, e);
        }
    }

    /** The JDK does not distinguish missing link support from other failures; the fallback copy will hit those again. */
    @Override
    public boolean link(Path existing, Path path) {
        try {
            Files.createLink(path, existing);
            return true;
        } catch (UnsupportedOperationException | IOException e) {
            return false;
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    @Override
    public void deleteInSteps(Path path) throws IOException {
        Path renamed = path.resolveSibling(path.getFileName() + ".tmp");
        if (path.toFile().length() <= DELETE_STEP_BYTES || !path.toFile().renameTo(renamed.toFile())) {
            delete(path);
            return;
        }
        try (FileChannel file = openUnlessShared(renamed)) {
            delete(renamed);
            if (file != null) {
                shrink(file);
            }
        }
    }

    /** A file that has a second name must keep its content. */
    private static @Nullable FileChannel openUnlessShared(Path path) {
        try {
            return Integer.valueOf(1).equals(Files.getAttribute(path, "unix:nlink", LinkOption.NOFOLLOW_LINKS))
                    ? FileChannel.open(path, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)
                    : null;
        } catch (UnsupportedOperationException | IOException e) {
            return null;
        }
    }

    private static void shrink(FileChannel deleted) {
        try {
            // At multiples of the step, so that the kernel has no cached pages to split and clear.
            long last = (deleted.size() - 1) / DELETE_STEP_BYTES * DELETE_STEP_BYTES;
            for (long size = last; size > 0; size -= DELETE_STEP_BYTES) {
                deleted.truncate(size);
            }
        } catch (IOException e) {
            // closing it frees the rest
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            // The directories of Windows cannot be opened as files; NTFS keeps a journal of their changes itself.
            return;
        }
        try (FileChannel channel = channel(directory, StandardOpenOption.READ)) {
            force(channel, directory);
        }
    }

    private static void force(FileChannel channel, Path directory) throws IOException {
        try {
            channel.force(true);
        } catch (IOException e) {
            if (NO_DIRECTORY_SYNC.contains(String.valueOf(e.getMessage()))) {
                return; // some shared directorys and network file systems have no such call, so nothing has failed
            }
            throw LostWritesException.of(directory, e, DiskFullCheck.isCauseOfLoss(e, directory));
        }
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return Files.getFileStore(existing).getUsableSpace();
    }
}
