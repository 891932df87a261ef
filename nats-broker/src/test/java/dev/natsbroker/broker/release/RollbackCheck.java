package dev.natsbroker.broker.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The last release goes on with each kind of store that this version has left, stopped or killed, and this version with what that leaves. The
 * arguments are this version's launcher, the release's launcher, and its number.
 */
final class RollbackCheck {
    private RollbackCheck() {}

    public static void main(String[] arguments) throws Exception {
        for (StoreKind kind : StoreKind.recorded()) {
            check(Path.of(arguments[0]), Path.of(arguments[1]), arguments[2], kind);
            System.out.println(kind + ": rolled back to " + arguments[2] + ", and upgraded again");
        }
    }

    private static void check(Path current, Path previous, String release, StoreKind kind) throws Exception {
        try (StoreRecorder servers = new StoreRecorder(current, kind)) {
            servers.write();
            List<String> contents = Files.readAllLines(servers.stores().resolve(StoreRecorder.CONTENTS));
            try (StoreContents client = servers.start(previous)) {
                assertThat(client.describe()).as("%s after the rollback", kind).isEqualTo(contents);
                new RecordedWork(client, servers.mqttPort(), servers.stores()).assertThatItContinues(release, kind);
                contents = client.describe();
            }
            servers.stop(kind.isKilled());
            try (StoreContents client = servers.start(current)) {
                assertThat(client.describe())
                        .as("%s after the second upgrade", kind)
                        .isEqualTo(contents);
            }
        }
    }
}
