package dev.natsbroker.broker.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.jetstream.model.CreateConsumerRequest;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.stream.read.MessageGetRequest;
import java.util.List;
import java.util.stream.Stream;

/** Requests of the JetStream API. What is read can be written, and reads as the same again. */
public final class JsonTarget implements FuzzTarget {

    private static final List<Class<?>> TYPES =
            List.of(StreamConfigRequest.class, CreateConsumerRequest.class, MessageGetRequest.class);

    @Override
    public Stream<byte[]> seeds() {
        return FuzzTarget.texts(
                """
                \0{"name":"S","subjects":["a.>"],"retention":"workqueue","storage":"file","max_age":1000,"sealed":false,
                "metadata":{"k":"\\u00e9\\ud834\\udd1e\\n"},"placement":{"tags":["t"]},"mirror":null,"first_seq":7,
                "sources":[{"name":"O","opt_start_time":"2026-01-31T23:59:00.5+01:00","external":{"api":"x"}}]}""",
                """
                \1{"stream_name":"S","action":"create","config":{"Durable_Name":"C","ack_policy":"explicit",
                "deliver_policy":"all","backoff":[1,2],"max_deliver":-1,"filter_subjects":["a",null]}}""",
                "\2{\"seq\":18446744073709551615,\"x\":[{},-1.5e+3,true]} {\"multi_last\":[\"a\"],\"batch\":5}");
    }

    @Override
    public boolean accepts(byte[] input) {
        Class<?> type = TYPES.get(Math.floorMod(input[0], TYPES.size()));
        byte[] json = FuzzTarget.rest(input);
        assertThat(GoJson.pick(json, type)).isInstanceOf(type);
        Object value;
        try {
            value = GoJson.read(json, type, input[0] < 0 ? UnknownFields.REJECT : UnknownFields.IGNORE);
        } catch (GoJsonException e) {
            return false;
        }
        assertThat(GoJson.compactText(GoJson.read(GoJson.indented(value), type)))
                .isEqualTo(GoJson.compactText(value));
        return true;
    }
}
