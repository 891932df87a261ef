package dev.natsbroker.broker.server;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorKeys;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.runtime.FileKinds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The configuration file with its includes, as it is now. Immutable.
 *
 * @param files the files that were read, the main one first
 * @param options what they say; null if they have an error
 * @param error where that error is; empty if that is unknown, or if there is none
 */
record ConfigurationFile(List<Path> files, @Nullable BrokerOptions options, String error) {

    /** Null if one of the files is a pipe, which can be read only once. */
    static @Nullable ConfigurationFile read(Function<ConfigFiles, BrokerOptions> reader) {
        List<Path> files = new ArrayList<>();
        ConfigurationFile read;
        try {
            BrokerOptions options = reader.apply(name -> {
                Path file = Path.of(name);
                files.add(file);
                return FileKinds.isPipe(file)
                        ? new byte[0]
                        : ConfigFiles.onDisk().read(name);
            });
            read = new ConfigurationFile(files, options, "");
        } catch (IllegalArgumentException e) {
            read = new ConfigurationFile(files, null, placeOf(e, files));
        }
        return files.stream().anyMatch(FileKinds::isPipe) ? null : read;
    }

    /** Takes only a number from the message, which may quote a password, or a part of one as the name of a field. */
    private static String placeOf(IllegalArgumentException failure, List<Path> files) {
        String message =
                failure instanceof ConfigException config && !config.errors().isEmpty()
                        ? config.errors().get(0)
                        : "";
        // The error of an include follows the position of its statement.
        for (Path file : files.reversed()) {
            Matcher position = Pattern.compile("(?:^|[ (])" + Pattern.quote(file.toString()) + ":(\\d+):\\d+")
                    .matcher(message);
            if (position.find()) {
                return "line " + position.group(1) + " of " + file;
            }
        }
        return "";
    }

    /** Whether the server runs with this. The digest covers the name of an operator's file, but not the JWT in it. */
    boolean isInEffect(BrokerOptions running) {
        return options != null
                && Objects.equals(
                        options.process().configDigest(), running.process().configDigest())
                && Set.copyOf(options.get(OperatorKeys.OPERATORS))
                        .equals(Set.copyOf(running.get(OperatorKeys.OPERATORS)));
    }
}
