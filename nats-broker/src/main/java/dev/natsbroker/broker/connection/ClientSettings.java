package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.link.LinkLimits;
import dev.natsbroker.broker.protocol.ServerInfo;
import dev.natsbroker.broker.subject.Subjects;

/**
 * The settings for the clients of a listener; replaced as a whole by a configuration reload.
 *
 * @param maxSubscriptions of one connection, 0 for no limit
 * @param maxSubjectTokens of one subscription, 0 for no limit
 * @param link the write deadline and the limit for pending bytes
 */
public record ClientSettings(
        int maxConnections,
        int maxControlLine,
        int maxConnectLine,
        int maxPayload,
        boolean hasRoutesOrGateways,
        LinkLimits link,
        int maxSubscriptions,
        int maxSubjectTokens,
        int maxClosedClients,
        long pingIntervalNanos,
        int pingMax,
        long authTimeoutNanos,
        boolean headersSupported,
        boolean trace,
        boolean traceHeaders,
        int maxTracedBytes,
        ServerInfo info) {

    /** Whether the subject of a subscription exceeds {@link #maxSubjectTokens}. */
    public boolean hasTooManyTokens(byte[] subject) {
        return maxSubjectTokens > 0 && Subjects.tokenCount(subject, 0, subject.length) > maxSubjectTokens;
    }
}
