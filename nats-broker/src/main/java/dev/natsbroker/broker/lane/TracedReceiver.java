package dev.natsbroker.broker.lane;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.StreamOutcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives one traced message on a lane, and reports its outcome to the trace.
 *
 * @param asked predicts the outcome
 * @param taker receives the message; null if it is only traced
 */
record TracedReceiver(LaneReceiver asked, @Nullable LaneReceiver taker, Consumer<@Nullable StreamOutcome> outcome)
        implements LaneReceiver {
    @Override
    public void receive(Message message) {
        StreamOutcome foreseen = null;
        try {
            foreseen = asked.foresee(message);
        } finally { // a store that cannot be read still has to reject the message
            outcome.accept(foreseen);
            if (taker != null) {
                taker.receive(message);
            }
        }
    }

    @Override
    public void refused(Message message) {
        outcome.accept(null);
        if (taker != null) {
            taker.refused(message);
        }
    }
}
