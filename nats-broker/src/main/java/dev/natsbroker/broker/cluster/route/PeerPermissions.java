package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.config.SubjectRules;
import org.jspecify.annotations.Nullable;

/** What another server says in INFO of the subjects that it imports and exports. It enforces them itself. Immutable. */
final class PeerPermissions {
    private final SubjectRules exportRules;
    /** Null, as {@link #exports}, if the rules are no subjects. */
    private final @Nullable Permissions imports;

    private final @Nullable Permissions exports;

    PeerPermissions(PeerHandshake said) {
        this.exportRules = said.rules("export");
        this.imports = read(said.rules("import"));
        this.exports = read(exportRules);
    }

    private static @Nullable Permissions read(SubjectRules rules) {
        try {
            return RouteSettings.permissions(rules);
        } catch (IllegalArgumentException notSubjects) {
            return null; // it still gets all that it subscribes to
        }
    }

    /** Whether it is known to take messages with {@code subject}. */
    boolean imports(byte[] subject) {
        return imports != null && imports.maySubscribe(subject, null);
    }

    boolean exportsOtherThan(PeerPermissions before) {
        return !exportRules.equals(before.exportRules);
    }

    /** Whether it may take a subscription now that it has passed over by {@code before}. */
    boolean exportsNewly(InterestKey key, PeerPermissions before) {
        boolean wasTaken = before.exports != null && before.exports.maySubscribe(key.subject(), key.queue());
        return !wasTaken && (exports == null || exports.maySubscribe(key.subject(), key.queue()));
    }
}
