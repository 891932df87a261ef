package dev.natsbroker.bench.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Corrupts files of a stopped server. */
final class FileDamage {
    private static final String REPLICAS = "jetstream/cluster";
    private static final Pattern MESSAGE = Pattern.compile("ledger-(\\d+) ");
    private static final int SEGMENTS_MAX = 8;
    private static final int HIT_ONE_OF = 200;

    private FileDamage() {}

    /** Corrupts between a tenth and a third of the replica files under {@code store}, and returns a description of each change. */
    static List<String> inflict(Path store, Random random) throws IOException {
        Path replicas = store.resolve(REPLICAS);
        List<Path> files = shuffledFiles(store, random);
        List<String> done = new ArrayList<>();
        for (Path file : files.subList(0, files.size() / (3 + random.nextInt(8)) + 1)) {
            done.add(replicas.relativize(file) + " " + damage(file, random));
        }
        Command.run("sync -f", store);
        return done;
    }

    /**
     * Changes a byte in some ledger messages, in a few segments under {@code store}.
     *
     * @param numbers selects the eligible messages by the number in their payload
     * @return the number of corrupted messages
     */
    static int inflictOnMessages(Path store, LongPredicate numbers, Random random) throws IOException {
        List<Path> segments = shuffledFiles(store, random).stream()
                .filter(file -> file.toString().endsWith(".seg"))
                .limit(SEGMENTS_MAX)
                .toList();
        int count = 0;
        for (Path segment : segments) {
            Matcher message = MESSAGE.matcher(Files.readString(segment, ISO_8859_1));
            try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                while (message.find()) {
                    if (numbers.test(Long.parseLong(message.group(1))) && random.nextInt(HIT_ONE_OF) == 0) {
                        count += file.write(ByteBuffer.wrap(new byte[] {'!'}), message.start());
                    }
                }
            }
        }
        Command.run("sync -f", store);
        return count;
    }

    private static List<Path> shuffledFiles(Path store, Random random) throws IOException {
        try (Stream<Path> all = Files.find(
                store.resolve(REPLICAS), Integer.MAX_VALUE, (path, file) -> file.isRegularFile() && file.size() > 0)) {
            List<Path> files = new ArrayList<>(all.sorted().toList());
            Collections.shuffle(files, random);
            return files;
        }
    }

    private static String damage(Path file, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int at = random.nextInt(usedLength(bytes));
        return switch (random.nextInt(4)) {
            case 0 -> {
                Files.delete(file);
                yield "deleted";
            }
            case 1 -> {
                Files.write(file, Arrays.copyOf(bytes, at));
                yield "cut at " + at;
            }
            default -> {
                bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(8)));
                Files.write(file, bytes);
                yield "with a wrong bit at " + at;
            }
        };
    }

    /** Logs are preallocated with zeros; corruption there would prove little. */
    private static int usedLength(byte[] bytes) {
        int length = bytes.length;
        while (length > 1 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }
}
