package dev.natsbroker.spring.permission;

import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.core.connection.DeniedSubjects;
import dev.natsbroker.spring.permission.Permission.Need;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the permissions of one connection's user. Not thread-safe. */
final class PermissionList {
    private final List<Permission> all = new ArrayList<>();
    private boolean responds;

    void add(Permission permission) {
        all.add(permission);
    }

    void publish(Need need, String purpose, String... subjects) {
        List<String> forms = Stream.of(subjects)
                .flatMap(subject -> Stream.of(subject, JetStreamApi.withoutDomain(subject)))
                .distinct()
                .toList();
        add(new Permission(false, forms, purpose, need, Permission.USUAL_INTERVAL));
    }

    void subscribe(Need need, String purpose, String... subjects) {
        add(new Permission(true, List.of(subjects), purpose, need, Permission.USUAL_INTERVAL));
    }

    void allowResponses() {
        responds = true;
    }

    /** The most needed of those that would have allowed it. */
    Optional<Permission> lackedIn(DeniedSubjects.Denial denial) {
        return all.stream().filter(each -> each.covers(denial)).min(Comparator.comparing(Permission::need));
    }

    /** The block for {@code nats.conf}. An empty list would allow everything there, but {@code allow_responses} alone denies the rest. */
    String toConfiguration() {
        boolean publishes = all.stream().anyMatch(each -> !each.isSubscription() && each.need() != Need.OPTIONAL);
        String withoutList = responds ? "" : "  publish: { deny: \">\" }\n";
        return "permissions: {\n" + (publishes ? list("publish", false) : withoutList) + list("subscribe", true)
                + (responds ? "  allow_responses: true\n" : "") + "}";
    }

    private String list(String name, boolean ofSubscriptions) {
        List<Permission> lines = new ArrayList<>();
        all.stream()
                .filter(each -> each.isSubscription() == ofSubscriptions)
                .sorted(Comparator.comparing(each -> each.need() == Need.OPTIONAL))
                .forEachOrdered(each -> addUnlessCovered(each, lines));
        return lines.stream()
                .map(each -> "    " + each.toConfiguration() + "\n")
                .collect(Collectors.joining("", "  " + name + ": [\n", "  ]\n"));
    }

    private static void addUnlessCovered(Permission permission, List<Permission> lines) {
        if (lines.stream().noneMatch(line -> line.covers(permission))) {
            lines.removeIf(line -> permission.need() != Need.OPTIONAL && permission.covers(line));
            lines.add(permission);
        }
    }
}
