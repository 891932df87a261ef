package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.config.SubjectRules;
import org.jspecify.annotations.Nullable;

/** The import and export permissions in another server's INFO, which that server enforces itself. Immutable. */
final class PeerPermissions {
    private final SubjectRules importRules;
    private final SubjectRules exportRules;
    /** Null, like {@link #exports}, if the rules are not valid subjects. */
    private final @Nullable Permissions imports;

    private final @Nullable Permissions exports;

    PeerPermissions(PeerHandshake said) {
        this.exportRules = said.rules("export");
        this.importRules = said.rules("import");
        this.imports = read(importRules);
        this.exports = read(exportRules);
    }

    private static @Nullable Permissions read(SubjectRules rules) {
        try {
            return RouteSettings.permissions(rules);
        } catch (IllegalArgumentException notSubjects) {
            return null; // the server still receives everything that it subscribes to
        }
    }

    SubjectRules importRules() {
        return importRules;
    }

    SubjectRules exportRules() {
        return exportRules;
    }

    /** Whether the server is known to import messages with {@code subject}. */
    boolean imports(byte[] subject) {
        return imports != null && imports.maySubscribeTo(subject, 0, subject.length);
    }

    boolean exportsOtherThan(PeerPermissions before) {
        return !exportRules.equals(before.exportRules);
    }

    /** Whether the server may now accept a subscription that it ignored under the permissions {@code before}. */
    boolean exportsNewly(InterestKey key, PeerPermissions before) {
        boolean wasTaken = before.exports != null && before.exports.maySubscribe(key.subject(), key.queue());
        return !wasTaken && (exports == null || exports.maySubscribe(key.subject(), key.queue()));
    }
}
