package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Damages files of a server that does not run. */
final class FileDamage {
    private FileDamage() {}

    /** Damages between a tenth and a third of the files of the replicas below {@code store}, and says how. */
    static List<String> inflict(Path store, Random random) throws IOException {
        Path replicas = store.resolve("jetstream/cluster");
        List<Path> files;
        try (Stream<Path> all =
                Files.find(replicas, Integer.MAX_VALUE, (path, file) -> file.isRegularFile() && file.size() > 0)) {
            files = new ArrayList<>(all.sorted().toList());
        }
        Collections.shuffle(files, random);
        List<String> done = new ArrayList<>();
        for (Path file : files.subList(0, files.size() / (3 + random.nextInt(8)) + 1)) {
            done.add(replicas.relativize(file) + " " + damage(file, random));
        }
        Command.run("sync -f", store);
        return done;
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

    /** Logs are filled with zeros ahead of time; damage there would prove little. */
    private static int usedLength(byte[] bytes) {
        int length = bytes.length;
        while (length > 1 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }
}
