package dev.natsbroker.broker.events;

import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.OmitEmpty;

/**
 * The audit of a JetStream API request and its response.
 *
 * @param server the server that responded
 * @param client the requester
 * @param requestSubject the subject of the request
 * @param request the request body
 * @param response the response body
 */
public record ApiAudit(
        String server,
        ClientInfo client,
        @JsonName("subject") String requestSubject,
        @OmitEmpty String request,
        String response)
        implements Advisory {
    /** The subject of API audits. */
    public static final String SUBJECT = PREFIX + "API";

    @Override
    public String subject() {
        return SUBJECT;
    }

    @Override
    public String type() {
        return TYPE_PREFIX + "api_audit";
    }
}
