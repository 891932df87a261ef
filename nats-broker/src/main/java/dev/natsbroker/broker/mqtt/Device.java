package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.Login;
import dev.natsbroker.broker.mqtt.message.MessageProperties;
import dev.natsbroker.broker.mqtt.session.OutboundPublish;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import org.jspecify.annotations.Nullable;

/** What the handlers of an authenticated MQTT client share. */
record Device(
        ClientConnection connection,
        MqttProtocol protocol,
        LoopResources resources,
        PacketWriter writer,
        AccountStores stores,
        DevicePermissions permissions,
        PublishGuard guard) {

    MqttLoop loop() {
        return resources.loop();
    }

    Login login() {
        return protocol.login();
    }

    /** Sends a PUBLISH, and permits the response to it; returns false if the client cannot receive it. */
    boolean send(OutboundPublish publish) {
        String response = writer.isV5() && login().permissions() != null
                ? MessageProperties.responseSubject(publish.message())
                : null;
        if (response != null) {
            login().allowResponse(response.getBytes(UTF_8));
        }
        return writer.publish(publish);
    }

    /** Checks the allow list too, because a stored message may belong to a subscription that another user has made. */
    boolean mayReceive(String subject, @Nullable String group) {
        return login().permissions() == null
                || permissions.maySubscribe(subject.getBytes(UTF_8), group == null ? null : group.getBytes(UTF_8));
    }
}
