package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.account.Account;
import java.util.List;

/** The MQTT state of one account, as one event loop reaches it. Owned by that loop. */
public final class AccountStores {

    public final String account;
    public final MqttLoop loop;
    public final InternalClient client;
    public final StoreClient jetStream;
    public final MqttStreams streams;
    public final RecordStore records;
    public final MessageStore messages;
    public final RetainedStore retained;

    /** Subscribes to the responses of JetStream. Called on the loop. */
    public AccountStores(
            MqttLoop loop,
            Account account,
            StoreDomain domain,
            RequestWindow requests,
            MqttStreams.RetainedUpgrade upgrade) {
        this.account = account.name();
        this.loop = loop;
        this.client = new InternalClient(loop, account);
        this.jetStream = new StoreClient(loop, client, domain, requests, this::checkStreams);
        this.streams = new MqttStreams(loop, jetStream, domain, upgrade);
        this.records = new RecordStore(loop, jetStream, domain);
        this.messages = new MessageStore(loop, client, jetStream);
        this.retained = new RetainedStore(loop, jetStream);
        onStreamDeleted(streams::invalidate);
    }

    /** Runs {@code task} on the loop whenever JetStream announces that one of the streams was deleted. */
    public void onStreamDeleted(Runnable task) {
        for (String stream : List.of(MqttStreams.SESSIONS, MqttStreams.MESSAGES, MqttStreams.RETAINED)) {
            client.subscribe("$JS.EVENT.ADVISORY.STREAM.DELETED." + stream, null, advisory -> task.run());
        }
    }

    /** Creates the streams again if they were deleted. */
    public void checkStreams() {
        streams.checkAgain();
    }
}
