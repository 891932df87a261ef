package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.ServiceResponse;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** What accounts share with each other. */
public final class SharingProperties {
    private SharingProperties() {}

    /**
     * What an account offers to others: a stream or a service.
     *
     * @param stream Subject whose messages others may receive.
     * @param service Subject to which others may send requests.
     * @param accounts Accounts that may import it. All by default.
     * @param accountTokenPosition Place, from 1, of the wildcard that has to be the name of the account that imports.
     * @param responseType Number of responses that a request gets.
     * @param responseThreshold Maximum time for a response, or between two of them.
     * @param latency Measurement of the service. None by default.
     * @param allowTrace Whether traces of requests to the service go on in this account.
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
     * Measurement of a service.
     *
     * @param sampling Percentage of the requests that are measured.
     * @param subject Subject of the results.
     */
    public record Latency(@DefaultValue("100") int sampling, String subject) {}

    /**
     * What an account uses of another one: a stream or a service.
     *
     * @param account Account that exports it.
     * @param stream Subject of the stream there.
     * @param service Subject of the service there.
     * @param to Subject here. The same by default.
     * @param prefix Tokens before the subject of a stream.
     * @param share Whether the service learns who asks.
     * @param allowTrace Whether traces of messages of the stream go on in this account.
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
