package dev.natsbroker.spring.listener.jetstream.failed;

import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import io.nats.client.api.ConsumerInfo;
import java.util.List;
import java.util.Map;

/**
 * The failed messages of all instances of a listener.
 *
 * @param messages the latest failure of each, by stream and sequence
 * @param consumers by the name of their stream or partition
 * @param warnings why the list may be incomplete or out of date
 */
public record Found(List<FailedMessage> messages, Map<String, ConsumerInfo> consumers, List<String> warnings) {}
