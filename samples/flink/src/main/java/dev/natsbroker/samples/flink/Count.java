package dev.natsbroker.samples.flink;

import io.nats.client.Message;
import io.synadia.flink.message.SourceConverter;
import org.apache.flink.api.common.typeinfo.TypeInformation;

/**
 * How many orders a customer has placed.
 *
 * @param position the partition and the sequence of the last of them
 */
public record Count(String customer, long orders, String position) {
    static final String KEY = "Nats-Msg-Key";

    Count plus(Count next) {
        return new Count(customer, orders + next.orders, next.position);
    }

    /** Takes the key that has chosen the partition, so that a replay gives each customer's orders in the same order. */
    public static final class FromOrder implements SourceConverter<Count> {
        private static final long serialVersionUID = 1;

        @Override
        public Count convert(Message order) {
            String key = order.hasHeaders() ? order.getHeaders().getFirst(KEY) : null;
            String position =
                    order.metaData().getStream() + ':' + order.metaData().streamSequence();
            return new Count(key == null ? order.getSubject() : key, 1, position);
        }

        @Override
        public TypeInformation<Count> getProducedType() {
            return TypeInformation.of(Count.class);
        }
    }
}
