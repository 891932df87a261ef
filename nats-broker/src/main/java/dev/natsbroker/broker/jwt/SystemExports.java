package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ServiceResponse;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.stream.Stream;

/** The services that the system account exports without a claim in its JWT, as in nats-server. Each tells an account only about itself. */
final class SystemExports {
    /** The position of the account's key in {@code $SYS.REQ.ACCOUNT.*.CONNZ}. */
    private static final int ACCOUNT_TOKEN = 4;

    private static final List<ExportOptions> IMPLICIT = List.of(
            ofOwnAccount("$SYS.REQ.ACCOUNT.*.CONNZ"),
            ofOwnAccount("$SYS.REQ.ACCOUNT.*.STATZ"),
            ExportOptions.service("$SYS.REQ.USER.*.INFO"),
            ExportOptions.service("$SYS.DEBUG.SUBSCRIBERS"));

    private SystemExports() {}

    /** Every server responds. */
    private static ExportOptions ofOwnAccount(String subject) {
        return new ExportOptions(
                SharedKind.SERVICE,
                subject,
                List.of(),
                ACCOUNT_TOKEN,
                ServiceResponse.STREAM,
                ExportOptions.DEFAULT_THRESHOLD,
                null,
                false);
    }

    /** Appends those that no signed export covers: the operator's restrictions take precedence. */
    static AccountOptions addTo(AccountOptions system) {
        Stream<ExportOptions> missing = IMPLICIT.stream()
                .filter(implicit -> system.exports().stream()
                        .noneMatch(signed -> signed.kind() == SharedKind.SERVICE
                                && Subjects.covers(signed.subject(), implicit.subject())));
        return system.withExports(
                Stream.concat(system.exports().stream(), missing).toArray(ExportOptions[]::new));
    }
}
