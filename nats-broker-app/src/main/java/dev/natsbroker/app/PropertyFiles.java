package dev.natsbroker.app;

import dev.natsbroker.autoconfigure.binding.Placeholders;
import dev.natsbroker.broker.config.conf.ConfigSources;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataEnvironmentUpdateListener;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.config.StandardConfigDataResource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.springframework.util.StringUtils;

/**
 * The files that Spring has read, and why. Spring skips a missing file without a word, so only these reasons tell whether the configuration
 * still refers to it. Not modified after {@link #complete}.
 */
final class PropertyFiles implements ConfigDataEnvironmentUpdateListener {
    private static final Pattern OF_SERVER = Pattern.compile("(nats|spring|management|logging)\\..+");

    /** @param key the name of a file in a config tree; null for a file of properties */
    private record Read(
            Path file,
            @Nullable ConfigDataLocation location,
            @Nullable String profile,
            @Nullable String key) {}

    private final List<Read> withProperties = new ArrayList<>();
    private final Set<Path> withText = new HashSet<>();
    private final Set<Path> blank = new HashSet<>();
    private final Set<String> profiles = new HashSet<>();
    private final Set<String> imports = new HashSet<>();
    private final Set<String> ofAllProfiles = new HashSet<>();
    private Set<ConfigurationPropertyName> placeholders = Set.of();

    @Override
    public void onSetProfiles(Profiles active) {
        profiles.addAll(active.getAccepted());
    }

    @Override
    public void onPropertySourceAdded(
            PropertySource<?> source, @Nullable ConfigDataLocation location, @Nullable ConfigDataResource resource) {
        if (source instanceof ConfigTreePropertySource tree) {
            addTree(tree, location);
        } else if (resource instanceof StandardConfigDataResource standard
                && standard.getResource().isFile()) {
            Path file = pathOf(standard.getResource());
            if (source instanceof PropertyFileLoader.Receipt receipt) {
                (receipt.isBlank ? blank : withText).add(file);
                ofAllProfiles.addAll(receipt.placeholders);
            } else {
                withProperties.add(new Read(file, location, standard.getProfile(), null));
            }
        }
    }

    private void addTree(ConfigTreePropertySource tree, @Nullable ConfigDataLocation location) {
        for (String key : tree.getPropertyNames()) {
            if (tree.getOrigin(key) instanceof TextResourceOrigin origin
                    && origin.getResource() instanceof Resource resource
                    && !SpringProperties.valueOf(tree, key).isBlank()) {
                withText.add(pathOf(resource));
                withProperties.add(new Read(pathOf(resource), location, null, key));
            }
        }
    }

    private static Path pathOf(Resource resource) {
        try {
            return resource.getFile().toPath().toAbsolutePath().normalize();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Notes what the properties refer to, and takes the receipts out of them. */
    void complete(ConfigurableEnvironment environment) {
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof PropertyFileLoader.Receipt) {
                environment.getPropertySources().remove(source.getName());
            }
        }
        // The imports of all sources count, not only those of the first one.
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment))
                    .bind("spring.config.import", Bindable.listOf(ConfigDataLocation.class))
                    .ifBound(locations -> locations.forEach(location -> imports.addAll(placesOf(location))));
        }
        placeholders = Placeholders.in(environment.getPropertySources()).stream()
                .map(name -> ConfigurationPropertyName.adapt(name, '.'))
                .collect(Collectors.toSet());
    }

    /** What a location names, however it is spelled. */
    private static List<String> placesOf(ConfigDataLocation location) {
        return Stream.of(location.split())
                .map(each -> each.getValue().replaceFirst("^(file:(//)?|configtree:)", ""))
                .map(path -> StringUtils.cleanPath(new File(path).getAbsolutePath()))
                .toList();
    }

    /** These files, with those of an earlier reading that should be here, and are not. */
    ConfigSources since(PropertyFiles earlier) {
        Set<Path> empty = new HashSet<>(blank);
        for (Read read : earlier.withProperties) {
            boolean isStillImported = read.location == null
                    || placesOf(read.location).stream()
                            .anyMatch(place -> imports.contains(place) || !earlier.imports.contains(place));
            boolean isStillActive = read.profile == null || profiles.contains(read.profile);
            if (isStillImported && isStillActive && isUsed(read) && !withText.contains(read.file)) {
                empty.add(read.file);
            }
        }
        Set<Path> supplying =
                withProperties.stream().filter(this::isUsed).map(Read::file).collect(Collectors.toSet());
        return new ConfigSources(supplying, empty, ofAllProfiles);
    }

    /** A config tree can have files that are not for this server. */
    private boolean isUsed(Read read) {
        return read.key == null
                || OF_SERVER.matcher(CommonProperties.plain(read.key)).matches()
                || placeholders.contains(ConfigurationPropertyName.adapt(read.key, '.'));
    }
}
