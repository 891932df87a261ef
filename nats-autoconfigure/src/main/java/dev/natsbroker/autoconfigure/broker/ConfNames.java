package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.option.Declaration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code nats.conf} keys whose property has a different name, and the keys that only cause a warning, as they do in a file. */
final class ConfNames {
    static final String LEAF_NODES = "/leafnodes";
    static final String ACCOUNT = "/accounts/[^/]+";
    static final String REMOTE = LEAF_NODES + "/remotes/\\d+";
    static final String USER = "(?:/authorization|" + ACCOUNT + "|" + LEAF_NODES + ")/users/\\d+";
    static final String PERMISSIONS =
            "(?:" + USER + "/permissions|(?:/authorization|" + ACCOUNT + ")/defaultpermissions)";
    static final String PORT = Declarations.all().stream()
            .map(Declaration::key)
            .filter(key -> key.endsWith(".listen"))
            .map(key -> WrittenName.pathOf(key.substring(0, key.indexOf('.'))))
            .collect(Collectors.joining("|"));

    /** The aliases that properties accept, in order of application: a block is renamed before the keys in it. */
    private static final List<Block> ALIASES = List.of(
            // NATS_BROKER_LEAF_NODES_LISTEN has no dashes to show where an element ends.
            Block.of("", "leaf.nodes=leaf-nodes"),
            Block.of(
                    "",
                    "monitor-port=http-port max-conn=max-connections max-subs=max-subscriptions operators=operator"),
            Block.of("/jetstream", "max-mem=max-memory-store max-mem-store=max-memory-store max-file=max-file-store"),
            Block.of("/jetstream", "ek=key encryption-key=key prev-ek=prev-key prev-encryption-key=prev-key"),
            Block.of(ACCOUNT + "/jetstream", "max-mem=max-memory max-store=max-file max-disk=max-file"),
            Block.of(
                    ACCOUNT + "/limits", "max-conn=max-connections max-subs=max-subscriptions max-leafs=max-leafnodes"),
            Block.of(
                    ACCOUNT + "/imports/\\d+",
                    "stream.account=account stream.subject=stream service.account=account service.subject=service"),
            Block.of("/cluster|/gateway|/websocket|/mqtt", "authorization.username=user"),
            // The released record of tls has no component for it.
            Block.of("/mqtt|/console", "tls.ocsp-peer=ocsp-peer"),
            Block.of(REMOTE, "url=urls creds=credentials"),
            Block.of("/gateway/gateways/\\d+", "url=urls"),
            Block.of(USER + "|/authorization", "username=user pass=password"),
            Block.of("/authorization", "auth-callout.users=auth-callout.auth-users permissions=default-permissions"),
            Block.of(PERMISSIONS, "pub=publish sub=subscribe"));

    private static final List<Block> RENAMED = Stream.concat(
                    ALIASES.stream(), Declarations.all().stream().flatMap(ConfNames::renamed))
            .toList();

    private static final Pattern WITHOUT_EFFECT = Pattern.compile(Stream.concat(
                    Declarations.all().stream().filter(Declaration::isIgnored).flatMap(ConfNames::pathsOf),
                    Stream.of(
                            REMOTE + "/(wscompress|wscompression|wsnomasking|(jetstream|js)clustermigrate(/.*)?)",
                            ACCOUNT + "/jetstream/clustertraffic"))
            .collect(Collectors.joining("|")));

    private ConfNames() {}

    /** Renames the key of an option whose property has another name. {@link ShortForms} expands a key to a property below it. */
    private static Stream<Block> renamed(Declaration<?> option) {
        String key = option.key();
        String property = option.property();
        if (property == null
                || option.names().isEmpty()
                || WrittenName.pathOf(property).startsWith(WrittenName.pathOf(key))) {
            return Stream.empty();
        }
        int dot = key.indexOf('.');
        return Stream.of(
                dot < 0
                        ? Block.of("", key + "=" + property)
                        : Block.of(
                                WrittenName.pathOf(key.substring(0, dot)),
                                key.substring(dot + 1) + "=" + property.substring(property.indexOf('.') + 1)));
    }

    private static Stream<String> pathsOf(Declaration<?> option) {
        String block = option.key().substring(0, option.key().lastIndexOf('.') + 1);
        return option.names().stream().map(name -> WrittenName.pathOf(block + name));
    }

    /** Translates a name to the name of its property. */
    static WrittenName resolve(WrittenName written) {
        WrittenName name = written;
        for (Block block : RENAMED) {
            name = block.rename(name);
        }
        return name;
    }

    /** Whether the key is for a part of nats-server that works differently here. */
    static boolean isWithoutEffect(WrittenName name) {
        return WITHOUT_EFFECT.matcher(name.path()).matches();
    }

    /** @param names property names by key path */
    private record Block(Pattern path, Map<String, String> names) {

        static Block of(String path, String pairs) {
            Map<String, String> names = Arrays.stream(pairs.split("\\s+"))
                    .map(pair -> pair.split("=", 2))
                    .collect(Collectors.toMap(pair -> WrittenName.pathOf(pair[0]), pair -> pair[1]));
            return new Block(Pattern.compile("(?:" + path + ")(?=/)"), names);
        }

        WrittenName rename(WrittenName name) {
            String written = name.path() + "/";
            Matcher block = path.matcher(written);
            if (block.lookingAt()) {
                for (Map.Entry<String, String> key : names.entrySet()) {
                    if (written.startsWith(key.getKey() + "/", block.end())) {
                        return name.replace(
                                block.end(), block.end() + key.getKey().length(), key.getValue());
                    }
                }
            }
            return name;
        }
    }
}
