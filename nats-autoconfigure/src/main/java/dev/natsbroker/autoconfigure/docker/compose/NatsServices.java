package dev.natsbroker.autoconfigure.docker.compose;

import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.core.env.Environment;

/**
 * Tells the services of a compose file to which the application connects: those with the label or the image {@code nats}, and otherwise one with our
 * own image. Only one, because a second would fail the start of an application whose file has a cluster.
 */
final class NatsServices {
    static final int CLIENT_PORT = 4222;

    private static final String CONNECTION_LABEL = "org.springframework.boot.service-connection";
    private static final String IGNORE_LABEL = "org.springframework.boot.ignore";

    /** With any registry, namespace, tag and digest. */
    private static final Pattern OWN_IMAGE = Pattern.compile("(.*/)?nats-broker([:@][^/]*)?");

    private static final Pattern SECURED_URL = Pattern.compile("@|(tls|wss)://");
    private static final List<String> LOGIN_PROPERTIES =
            List.of("username", "token", "nkey-seed", "jwt", "credentials", "credentials-file", "ssl.bundle");

    private NatsServices() {}

    static boolean includes(RunningService service, Environment application) {
        String label = service.labels().get(CONNECTION_LABEL);
        if (label != null) {
            return isNatsLabel(label);
        }
        String image = service.image().getName();
        return isOfficial(image)
                || (isOwn(image)
                        && publishesClientPort(service)
                        && !yieldsToAnother(service)
                        && !hasOwnLogin(application));
    }

    /** Such an application connects by its properties, because the container may not show their login or certificates. */
    private static boolean hasOwnLogin(Environment application) {
        Binder properties = Binder.get(application);
        List<String> servers =
                properties.bind("nats.servers", Bindable.listOf(String.class)).orElseGet(List::of);
        return servers.stream().anyMatch(SECURED_URL.asPredicate())
                || LOGIN_PROPERTIES.stream()
                        .anyMatch(name -> !properties
                                .bind("nats." + name, String.class)
                                .orElseGet(String::new)
                                .isEmpty());
    }

    private static boolean isNatsLabel(String label) {
        return isOfficial(label) || isOwn(label);
    }

    private static boolean isOfficial(String image) {
        try {
            String withoutRegistry = ImageReference.of(image).getName();
            return withoutRegistry.equals("nats") || withoutRegistry.equals("library/nats");
        } catch (IllegalArgumentException e) {
            return false; // no image, or one with an unresolved variable
        }
    }

    private static boolean isOwn(String image) {
        return OWN_IMAGE.matcher(image).matches();
    }

    /** The port of the host on which the service accepts clients. */
    @SuppressWarnings("removal") // its replacement needs Spring Boot 4.2.1
    static int clientPortOf(RunningService service) {
        return service.ports().get(CLIENT_PORT);
    }

    private static boolean publishesClientPort(RunningService service) {
        try {
            return clientPortOf(service) > 0;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    /** A service with profiles may not be running, so it displaces only those with the same. */
    private static boolean yieldsToAnother(RunningService service) {
        ComposeFile file = ComposeFile.of(service);
        String own = ComposeFile.nameOf(service);
        List<String> all = file.services();
        List<String> activeProfiles = List.of("", file.text(own, "profiles"));
        return all.stream()
                .filter(other -> !other.equals(own) && file.label(other, IGNORE_LABEL) == null)
                .filter(other -> activeProfiles.contains(file.text(other, "profiles")))
                .anyMatch(other -> isPreferred(file, other, all.indexOf(other) < all.indexOf(own)));
    }

    private static boolean isPreferred(ComposeFile file, String service, boolean isEarlier) {
        String label = file.label(service, CONNECTION_LABEL);
        if (label != null) {
            return isNatsLabel(label);
        }
        String image = file.text(service, "image");
        return isOfficial(image)
                || (isEarlier && isOwn(image) && file.text(service, "ports").contains(Integer.toString(CLIENT_PORT)));
    }
}
