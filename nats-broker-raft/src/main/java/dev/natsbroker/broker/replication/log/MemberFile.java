package dev.natsbroker.broker.replication.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The content of the file {@code member}.
 *
 * @param owner identifies the server and the group, so that another replica's files are rejected
 * @param incarnation distinguishes this replica from earlier replicas on the same server
 */
record MemberFile(String owner, String incarnation, Vote vote, LogBase base) {
    static final String FILE = "member";
    private static final byte FORMAT = 1;

    MemberFile with(Vote newVote) {
        return new MemberFile(owner, incarnation, newVote, base);
    }

    MemberFile with(LogBase newBase) {
        return new MemberFile(owner, incarnation, vote, newBase);
    }

    void write(Disk disk, Path directory) throws IOException {
        List<byte[]> texts = Stream.of(owner, incarnation, vote.candidate())
                .map(text -> text.getBytes(UTF_8))
                .toList();
        int textBytes =
                texts.stream().mapToInt(text -> Integer.BYTES + text.length).sum();
        byte[] rest = base.toBytes();
        ByteBuffer bytes = ByteBuffer.allocate(1 + Long.BYTES + textBytes + rest.length);
        bytes.put(FORMAT).putLong(vote.term());
        texts.forEach(text -> bytes.putInt(text.length).put(text));
        CheckedFile.replace(disk, directory.resolve(FILE), bytes.put(rest).flip());
    }

    static MemberFile read(Disk disk, Path directory) throws IOException {
        ByteBuffer bytes = CheckedFile.read(disk, directory.resolve(FILE));
        byte format = bytes.get();
        if (format != FORMAT) {
            throw new IOException("The log in " + directory + " has format " + format + ", this server reads " + FORMAT
                    + ": run the version that wrote it");
        }
        long term = bytes.getLong();
        return new MemberFile(text(bytes), text(bytes), new Vote(term, text(bytes)), LogBase.read(bytes));
    }

    private static String text(ByteBuffer bytes) {
        byte[] text = new byte[bytes.getInt()];
        bytes.get(text);
        return new String(text, UTF_8);
    }
}
