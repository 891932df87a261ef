package dev.natsbroker.broker.config.option;

import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.value.Problems;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the keys of one configuration are read with.
 *
 * @param files the source of the files that keys name
 * @param environment value of an environment variable, null if it is not set
 * @param structures reads accounts, users and permissions, which are checked against each other
 */
public record ReadContext(
        Problems problems,
        ConfigFiles files,
        Function<String, @Nullable String> environment,
        Function<ConfigEntry, @Nullable Object> structures) {}
