package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.ServiceResponse;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Exports and imports of accounts.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SharingProperties {
    private SharingProperties() {}

    /**
     * Stream or service that an account exports.
     *
     * @param stream Subject of the exported stream.
     * @param service Subject of the exported service.
     * @param accounts Accounts that may import it. All by default.
     * @param accountTokenPosition Position, from 1, of the wildcard that must match the importing account's name.
     * @param responseType Response type of the service.
     * @param responseThreshold Timeout for a response, or between two responses.
     * @param latency Latency tracking of the service. Disabled by default.
     * @param allowTrace Whether traces of requests to the service continue in this account.
     */
    public record Export(
            @Nullable String stream,
            @Nullable String service,
            @DefaultValue List<String> accounts,
            @DefaultValue("0") int accountTokenPosition,
            @DefaultValue("singleton") ServiceResponse responseType,
            @DefaultValue("2m") Duration responseThreshold,
            @Nullable Latency latency,
            @DefaultValue("false") boolean allowTrace) {}

    /**
     * Latency tracking of a service.
     *
     * @param sampling Percentage of requests to measure.
     * @param subject Subject for latency metrics.
     */
    public record Latency(@DefaultValue("100") int sampling, String subject) {}

    /**
     * Stream or service that an account imports.
     *
     * @param account Exporting account.
     * @param stream Subject of the stream in the exporting account.
     * @param service Subject of the service in the exporting account.
     * @param to Local subject. Defaults to the exported subject.
     * @param prefix Prefix for the subjects of a stream.
     * @param share Whether to share the requester's details with the service.
     * @param allowTrace Whether traces of the stream's messages continue in this account.
     */
    public record Import(
            String account,
            @Nullable String stream,
            @Nullable String service,
            @Nullable String to,
            @Nullable String prefix,
            @DefaultValue("false") boolean share,
            @DefaultValue("false") boolean allowTrace) {}
}
