package dev.natsbroker.spring.cloud.stream.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** From the set-up down to the properties; input and output bindings know nothing of each other. */
@Tag("full")
class PackageDependenciesTest {
    private static final String BASE = "dev.natsbroker.spring.cloud.stream";

    private static final JavaClasses MODULE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(BASE);

    @Test
    void shouldNotUseTheSharedSchedulersOfReactor() {
        noClasses()
                .should()
                .accessTargetWhere(describe(
                        "it is a shared scheduler",
                        access -> access.getTargetOwner().getName().equals("reactor.core.scheduler.Schedulers")
                                && access.getName().matches("boundedElastic|parallel|single")))
                .because("the application may block all of their threads, and Spring Boot runs health checks there")
                .check(MODULE);
    }

    @Test
    void shouldUseOnlyThePackagesBelow() {
        layeredArchitecture()
                .consideringOnlyDependenciesInAnyPackage(BASE + "..")
                .layer("config")
                .definedBy(BASE + ".config")
                .layer("binder")
                .definedBy(BASE)
                .layer("inbound")
                .definedBy(BASE + ".inbound")
                .layer("outbound")
                .definedBy(BASE + ".outbound")
                .layer("converter")
                .definedBy(BASE + ".converter")
                .layer("headers")
                .definedBy(BASE + ".headers")
                .layer("provisioning")
                .definedBy(BASE + ".provisioning")
                .layer("binding")
                .definedBy(BASE + ".binding")
                .layer("properties")
                .definedBy(BASE + ".properties")
                .whereLayer("config")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("binder")
                .mayOnlyBeAccessedByLayers("config")
                .whereLayer("inbound")
                .mayOnlyBeAccessedByLayers("config", "binder")
                .whereLayer("outbound")
                .mayOnlyBeAccessedByLayers("config", "binder")
                .whereLayer("converter")
                .mayOnlyBeAccessedByLayers("config", "inbound", "outbound")
                .whereLayer("headers")
                .mayOnlyBeAccessedByLayers("inbound", "outbound", "converter")
                .whereLayer("provisioning")
                .mayOnlyBeAccessedByLayers("config", "binder", "inbound", "outbound")
                .whereLayer("binding")
                .mayNotAccessAnyLayer()
                .ensureAllClassesAreContainedInArchitecture()
                .check(MODULE);
    }
}
