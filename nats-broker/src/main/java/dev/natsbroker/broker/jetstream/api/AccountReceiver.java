package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;

/** Passes the requests of one account to the API. Called on the control lane. */
final class AccountReceiver implements LaneReceiver {
    private final JetStreamApi api;
    private final ApiAccount account;

    AccountReceiver(JetStreamApi api, ApiAccount account) {
        this.api = api;
        this.account = account;
    }

    @Override
    public void receive(Message message) {
        api.receive(new ApiRequest(account, message));
    }

    @Override
    public void refused(Message message) {
        api.refused();
    }
}
