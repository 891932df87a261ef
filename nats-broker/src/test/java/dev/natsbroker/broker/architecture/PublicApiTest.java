package dev.natsbroker.broker.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every public type is either API, which Javadoc describes, or marked as internal. */
@Tag("full")
class PublicApiTest {

    private static final JavaClasses ENGINE = EngineClasses.ALL;

    private static final String POM =
            SourceTree.read(Path.of("pom.xml")) + SourceTree.read(Path.of("../nats-broker-spi/pom.xml"));

    @Test
    void shouldSayOfEveryPackageWhetherItIsApi() {
        assertThat(ENGINE.stream().map(JavaClass::getPackage).distinct())
                .filteredOn(each -> !each.isAnnotatedWith(API.class))
                .extracting(each -> each.getName())
                .as("packages whose package-info.java lacks @API(status = API.Status.INTERNAL), or STABLE")
                .isEmpty();
    }

    @Test
    void shouldDocumentExactlyTheApi() {
        assertThat(elements(POM, "sourceFileInclude"))
                .as("includes of Javadoc in pom.xml")
                .containsExactlyInAnyOrderElementsOf(api().stream()
                        .map(name -> name.replace('.', '/') + ".java")
                        .toList());
    }

    @Test
    void shouldHandOutInternalTypesOnlyFromInternalMembers() {
        // given
        Set<String> leaks = new TreeSet<>();

        // when
        ENGINE.stream()
                .filter(type -> isVisible(type) && isApi(type))
                .flatMap(type -> type.getMembers().stream())
                .filter(PublicApiTest::isPromised)
                .forEach(member -> member.getAllInvolvedRawTypes().stream()
                        .filter(used -> ENGINE.contain(used.getName()) && !isApi(used))
                        .forEach(used -> leaks.add(member.getFullName() + " names " + used.getName())));

        // then
        assertThat(leaks)
                .as("members of the API with internal types: make the type API, or mark the member as internal")
                .isEmpty();
    }

    /** The packages of the API, each with {@code .*}, and the types of the API in other packages. */
    private static Set<String> api() {
        Set<String> names = new TreeSet<>();
        for (JavaClass type : ENGINE) {
            if (isApi(type.getPackage().tryGetAnnotationOfType(API.class))) {
                names.add(type.getPackageName() + ".*");
            } else if (type.isTopLevelClass() && isVisible(type) && isApi(type)) {
                names.add(type.getName());
            }
        }
        return names;
    }

    private static boolean isApi(JavaClass type) {
        if (type.isAnnotatedWith(API.class)) {
            return isApi(type.tryGetAnnotationOfType(API.class));
        }
        return type.getEnclosingClass()
                .map(PublicApiTest::isApi)
                .orElseGet(() -> isApi(type.getPackage().tryGetAnnotationOfType(API.class)));
    }

    private static boolean isApi(Optional<API> mark) {
        return mark.filter(api -> api.status() != API.Status.INTERNAL).isPresent();
    }

    private static boolean isVisible(JavaClass type) {
        return isVisible(type.getModifiers())
                && type.getEnclosingClass().map(PublicApiTest::isVisible).orElse(true);
    }

    private static boolean isVisible(Set<JavaModifier> modifiers) {
        return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
    }

    private static boolean isPromised(JavaMember member) {
        return isVisible(member.getModifiers())
                && !member.getModifiers().contains(JavaModifier.SYNTHETIC)
                && !member.isAnnotatedWith(Deprecated.class)
                && (!member.isAnnotatedWith(API.class) || isApi(member.tryGetAnnotationOfType(API.class)));
    }

    private static Stream<String> elements(String xml, String name) {
        return Pattern.compile("<" + name + ">([^<]*)<").matcher(xml).results().map(found -> found.group(1));
    }
}
