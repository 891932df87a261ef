package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.ConnectionType;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Configured users by name, by NKey and by certificate. Immutable. */
final class UserTable {
    private record Subject(DistinguishedName name, ConfiguredUser user) {}

    private final Map<String, ConfiguredUser> byName = new HashMap<>();
    private final Map<String, ConfiguredUser> byNkey = new HashMap<>();
    private final Map<Map<Set<String>, Integer>, List<Subject>> byPartsOfSubject = new HashMap<>();
    private final Set<ConnectionType> mappingTypes;

    /** @param mappingTypes the kinds of connections whose ports look these users up by certificate */
    UserTable(List<ConfiguredUser> users, Set<ConnectionType> mappingTypes) {
        this.mappingTypes = mappingTypes;
        for (ConfiguredUser user : users) {
            (user.isNkey() ? byNkey : byName).put(user.name(), user);
            DistinguishedName name = mappingTypes.isEmpty() ? null : DistinguishedName.parse(user.name());
            if (name != null) {
                byPartsOfSubject
                        .computeIfAbsent(name.unordered(), parts -> new ArrayList<>())
                        .add(new Subject(name, user));
            }
        }
    }

    /** A table without the users that have no password and that the client port rejects. */
    UserTable withoutPasswordlessOfOtherPorts() {
        Stream<ConfiguredUser> named = byName.values().stream()
                .filter(user -> !user.password().isEmpty() || user.allows(ConnectionType.STANDARD));
        return new UserTable(Stream.concat(named, byNkey.values().stream()).toList(), mappingTypes);
    }

    boolean hasNames() {
        return !byName.isEmpty();
    }

    boolean hasUserWithoutPassword() {
        return byName.values().stream().anyMatch(user -> user.password().isEmpty());
    }

    boolean hasNkeys() {
        return !byNkey.isEmpty();
    }

    @Nullable
    ConfiguredUser named(String name) {
        return byName.get(name);
    }

    @Nullable
    ConfiguredUser withNkey(String nkey) {
        return byNkey.get(nkey);
    }

    /** Whether only a certificate can authenticate this user: it has no password, and some port would map a certificate to it. */
    boolean isDefinedByCertificate(ConfiguredUser user) {
        return user.password().isEmpty() && mappingTypes.stream().anyMatch(user::allows);
    }

    /** The first user that the certificate names and that may use this type of connection. */
    @Nullable
    ConfiguredUser of(X509Certificate certificate, ConnectionType type) {
        CertificateNames names = new CertificateNames(certificate);
        ConfiguredUser user = firstOf(names.alternativeNames(), type);
        if (user == null && names.subject() != null) {
            user = withSubject(names.subject(), type);
        }
        return user == null ? firstOf(names.subjectTexts(), type) : user;
    }

    private @Nullable ConfiguredUser firstOf(List<String> names, ConnectionType type) {
        for (String name : names) {
            ConfiguredUser user = byName.get(name);
            if (user != null && user.allows(type)) {
                return user;
            }
        }
        return null;
    }

    private @Nullable ConfiguredUser withSubject(DistinguishedName subject, ConnectionType type) {
        ConfiguredUser reordered = null;
        for (Subject candidate : byPartsOfSubject.getOrDefault(subject.unordered(), List.of())) {
            if (candidate.user().allows(type)) {
                if (candidate.name().equals(subject)) {
                    return candidate.user();
                }
                reordered = candidate.user();
            }
        }
        return reordered;
    }
}
