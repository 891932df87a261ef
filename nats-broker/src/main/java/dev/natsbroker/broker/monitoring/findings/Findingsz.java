package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The page {@code /findingsz}.
 *
 * @param status {@code ok}, or the severity of the first finding
 * @param peers the names of the connected servers, whose findings a complete list needs too
 * @param total the number of findings before the limit
 */
public record Findingsz(
        String serverId,
        String serverName,
        Instant now,
        String status,
        List<String> peers,
        int total,
        List<Row> findings) {

    /**
     * A {@link Finding}.
     *
     * @param id the same on all servers that report it
     */
    public record Row(
            String id,
            String kind,
            String severity,
            String topic,
            @OmitEmpty String account,
            @OmitEmpty String accountName,
            @OmitEmpty String server,
            @OmitEmpty String stream,
            @OmitEmpty String consumer,
            @OmitEmpty long cid,
            String title,
            String cause,
            String remedy,
            @Nullable Instant since) {}
}
