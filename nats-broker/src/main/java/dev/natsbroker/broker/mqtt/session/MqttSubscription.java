package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import java.util.List;
import java.util.Objects;

/**
 * A subscription as it was granted.
 *
 * @param filter a valid topic filter
 * @param id the subscription identifier, 0 for none
 */
public record MqttSubscription(
        @OmitEmpty String filter,
        @OmitEmpty int qos,
        @OmitEmpty boolean noLocal,
        @OmitEmpty boolean retainAsPublished,
        @OmitEmpty int id) {

    /** Parses the filter. */
    public TopicFilter topics() {
        return Objects.requireNonNull(TopicFilter.parse(filter));
    }

    /** The identifiers that its messages carry. */
    public List<Integer> ids() {
        return id == 0 ? List.of() : List.of(id);
    }
}
