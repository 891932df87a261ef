package dev.natsbroker.broker.config;

import org.jspecify.annotations.Nullable;

/**
 * An import of a stream or service from another account.
 *
 * @param kind a stream or a service
 * @param account the account that exports it
 * @param subject the subject in the exporting account
 * @param to the local subject, with the same wildcards; null for the same subject
 * @param prefix tokens prepended to the local subject of a stream; null for none
 * @param share whether details of the requester are shared with the service, not only its account
 * @param allowTrace whether message traces continue into this account
 */
public record ImportOptions(
        SharedKind kind,
        String account,
        String subject,
        @Nullable String to,
        @Nullable String prefix,
        boolean share,
        boolean allowTrace) {

    /** Creates a stream import under the same subject. */
    public static ImportOptions stream(String account, String subject) {
        return new ImportOptions(SharedKind.STREAM, account, subject, null, null, false, false);
    }

    /** Creates a service import under the same subject. */
    public static ImportOptions service(String account, String subject) {
        return new ImportOptions(SharedKind.SERVICE, account, subject, null, null, false, false);
    }

    /** Returns a copy with the given local subject. */
    public ImportOptions as(String localSubject) {
        return new ImportOptions(kind, account, subject, localSubject, null, share, allowTrace);
    }

    /** The subject in the importing account. */
    public String localSubject() {
        if (to != null) {
            return to;
        }
        return prefix == null ? subject : prefix + "." + subject;
    }
}
