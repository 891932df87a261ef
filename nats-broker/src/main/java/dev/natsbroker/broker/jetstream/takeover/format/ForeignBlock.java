package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.s2.S2Exception;
import dev.natsbroker.broker.s2.S2Reader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of records, {@code NUMBER.blk}. It may be compressed, and then encrypted.
 *
 * <pre>
 * compressed:  "cmp" 01 | plain size, varint | S2 stream of all but the last 8 bytes | those 8 bytes
 * </pre>
 *
 * nats-server 2.11 writes the size of what follows in place of the plain size.
 */
record ForeignBlock(ForeignFolder folder, Path path, long number) {
    private static final Pattern NAME = Pattern.compile("(\\d{1,10})\\.blk");
    private static final byte[] COMPRESSED = {'c', 'm', 'p', 1};
    private static final int HEADER_BYTES_MAX = 16;

    /** The blocks of a stream, oldest first. An interrupted purge leaves the valid ones in another directory. */
    static List<ForeignBlock> allOf(ForeignFolder folder) throws IOException {
        List<ForeignBlock> afterPurge = allIn(folder, "__new_msgs__");
        return afterPurge.isEmpty() ? allIn(folder, "msgs") : afterPurge;
    }

    private static List<ForeignBlock> allIn(ForeignFolder folder, String directory) throws IOException {
        List<ForeignBlock> blocks = new ArrayList<>();
        for (Path file : folder.disk().list(folder.path().resolve(directory))) {
            Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                blocks.add(new ForeignBlock(folder, file, Long.parseLong(name.group(1))));
            }
        }
        blocks.sort(Comparator.comparingLong(ForeignBlock::number));
        return blocks;
    }

    /** The block's own index, which only nats-server 2.9 writes. */
    Path index() {
        return path.resolveSibling(number + ".idx");
    }

    long size() throws IOException {
        return folder.sizeOf(path);
    }

    @Nullable
    ForeignKey key() throws IOException {
        Path file = path.resolveSibling(number + ".key");
        if (!folder.disk().exists(file)) {
            return null;
        }
        ForeignKey key = folder.unwrap(file, folder.name() + ':' + number);
        if (key == null) {
            throw new ForeignDamageException(file, "cannot be decrypted");
        }
        return key;
    }

    /** The size of the records, from the block's first bytes if they tell it. */
    long plainSize() throws IOException {
        try (DiskFile file = folder.disk().openExisting(path)) {
            byte[] header = decrypted(new FileRangeInput(file, 0, HEADER_BYTES_MAX, null).nextChunk());
            if (!isCompressed(header)) {
                return file.size();
            }
            FieldReader in = new FieldReader(path, header);
            int announced = plainSize(in);
            boolean isPackedSize = announced == file.size() - (header.length - in.rest().length);
            return isPackedSize ? decompressed(decrypted(folder.read(path))).length : announced;
        } catch (ForeignDamageException e) {
            return 0; // reported when the records are read
        }
    }

    private static int plainSize(FieldReader in) throws IOException {
        in.skip(COMPRESSED.length);
        long size = in.count();
        in.require(size <= ForeignFolder.FILE_BYTES_MAX, "announces " + size + " bytes");
        return (int) size;
    }

    ForeignRecords records() throws IOException {
        byte[] bytes = decrypted(folder.read(path));
        return new ForeignRecords(
                isCompressed(bytes) ? decompressed(bytes) : bytes, new HighwayHash(folder.name() + '-' + number));
    }

    private byte[] decrypted(byte[] bytes) throws IOException {
        ForeignKey key = key();
        if (key != null) {
            key.decryptBlock(bytes);
        }
        return bytes;
    }

    private static boolean isCompressed(byte[] bytes) {
        return Arrays.mismatch(bytes, COMPRESSED) == COMPRESSED.length;
    }

    /** What follows a corrupt chunk stays zero, so that the records before it are read, and the rest counts as damaged. */
    private byte[] decompressed(byte[] bytes) throws IOException {
        FieldReader in = new FieldReader(path, bytes);
        int announced = plainSize(in);
        byte[] packed = in.rest();
        in.require(packed.length >= Long.BYTES, "is truncated");
        S2Reader reader = new S2Reader();
        reader.add(packed, 0, packed.length - Long.BYTES);
        ByteArrayOutputStream plain = new ByteArrayOutputStream(announced);
        try {
            for (byte[] chunk = reader.next(); chunk.length > 0; chunk = reader.next()) {
                in.require(
                        (long) plain.size() + chunk.length <= ForeignFolder.FILE_BYTES_MAX, "expands beyond any block");
                plain.writeBytes(chunk);
            }
            plain.write(packed, packed.length - Long.BYTES, Long.BYTES);
            return Arrays.copyOf(
                    plain.toByteArray(), announced == packed.length ? plain.size() : Math.max(announced, plain.size()));
        } catch (S2Exception e) {
            return Arrays.copyOf(plain.toByteArray(), Math.max(announced, plain.size() + Long.BYTES));
        }
    }
}
