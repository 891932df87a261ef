package dev.natsbroker.broker.fuzz;

import dev.natsbroker.broker.cluster.S2Target;
import dev.natsbroker.broker.config.ConfTarget;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveTarget;
import dev.natsbroker.broker.jetstream.stream.message.HeadersTarget;
import dev.natsbroker.broker.jetstream.stream.schedule.CronTarget;
import dev.natsbroker.broker.json.JsonTarget;
import dev.natsbroker.broker.jwt.JwtTarget;
import dev.natsbroker.broker.mqtt.MqttTarget;
import dev.natsbroker.broker.protocol.ClientTarget;
import dev.natsbroker.broker.protocol.PeerTarget;
import dev.natsbroker.broker.transport.DerTarget;
import dev.natsbroker.broker.transport.OcspTarget;
import dev.natsbroker.broker.transport.ProxyTarget;
import dev.natsbroker.broker.websocket.FramesTarget;
import dev.natsbroker.broker.websocket.HandshakeTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** All targets. {@code .ci/fuzz} and the folders of findings name them in lower case. */
enum FuzzedParser {
    PEER(PeerTarget::new),
    PROXY(ProxyTarget::new),
    HANDSHAKE(HandshakeTarget::new),
    FRAMES(FramesTarget::new),
    JWT(JwtTarget::new),
    DER(DerTarget::new),
    OCSP(OcspTarget::new),
    CLIENT(ClientTarget::new),
    HEADERS(HeadersTarget::new),
    MQTT(MqttTarget::new),
    S2(S2Target::new),
    JSON(JsonTarget::new),
    CONF(ConfTarget::new),
    CRON(CronTarget::new),
    ARCHIVE(ArchiveTarget::new);

    private final Callable<FuzzTarget> factory;

    FuzzedParser(Callable<FuzzTarget> factory) {
        this.factory = factory;
    }

    FuzzTarget open() throws Exception {
        return factory.call();
    }

    String folder() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The inputs that once showed a fault. */
    List<Path> findings() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/test/resources/fuzz"))) {
            return files.filter(file -> file.getParent().endsWith(folder()))
                    .sorted()
                    .toList();
        }
    }
}
