package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An export of an account: a stream of messages, or a service that responds to requests.
 *
 * @param kind a stream or a service
 * @param subject the subject in the exporting account; may contain wildcards
 * @param accounts the accounts that may import it; empty for all
 * @param accountTokenPosition the 1-based position of the subject token that must equal the importing account's name; 0 for none
 * @param response the response type of a service
 * @param responseThreshold the maximum time until a response, or between two responses
 * @param latency latency tracking of the service; null for none
 * @param allowTrace whether message traces continue into the account
 */
public record ExportOptions(
        SharedKind kind,
        String subject,
        List<String> accounts,
        int accountTokenPosition,
        ServiceResponse response,
        Duration responseThreshold,
        @Nullable LatencyOptions latency,
        boolean allowTrace) {
    /** The default response threshold. */
    public static final Duration DEFAULT_THRESHOLD = Duration.ofMinutes(2);

    /** Copies the list. */
    public ExportOptions {
        accounts = List.copyOf(accounts);
    }

    /** Creates a stream export for the given accounts, or a public one if none are given. */
    public static ExportOptions stream(String subject, String... accounts) {
        return of(SharedKind.STREAM, subject, accounts);
    }

    /** Creates a service export for the given accounts, or a public one if none are given. Each request gets one response. */
    public static ExportOptions service(String subject, String... accounts) {
        return of(SharedKind.SERVICE, subject, accounts);
    }

    private static ExportOptions of(SharedKind kind, String subject, String... accounts) {
        return new ExportOptions(
                kind, subject, List.of(accounts), 0, ServiceResponse.SINGLETON, DEFAULT_THRESHOLD, null, false);
    }

    /** Returns a copy restricted to the given accounts, or a public one if the list is empty. */
    public ExportOptions withAccounts(List<String> newAccounts) {
        return new ExportOptions(
                kind, subject, newAccounts, accountTokenPosition, response, responseThreshold, latency, allowTrace);
    }

    /** Returns a copy of this service export with the given response type. */
    public ExportOptions withResponse(ServiceResponse newResponse) {
        return new ExportOptions(
                kind, subject, accounts, accountTokenPosition, newResponse, responseThreshold, latency, allowTrace);
    }
}
