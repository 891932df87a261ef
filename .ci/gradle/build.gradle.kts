// The first application of the manual, in Kotlin. The check appends the Gradle block of getting-started.md.
import io.spring.gradle.dependencymanagement.dsl.DependencyManagementExtension

plugins {
    id("org.springframework.boot")
    id("io.spring.dependency-management") apply false
    kotlin("jvm")
    kotlin("plugin.spring")
}

apply(plugin = "org.springframework.boot.aot")

group = "com.example"

val bootBom = "org.springframework.boot:spring-boot-dependencies:${property("boot")}"

// The two ways to import Spring Boot's versions: the plugin enforces them, and a platform only proposes them.
if (property("bom") == "plugin") {
    apply(plugin = "io.spring.dependency-management")
    the<DependencyManagementExtension>().imports { mavenBom(bootBom) }
} else {
    dependencies { implementation(platform(bootBom)) }
}

dependencies {
    implementation("org.jetbrains.kotlin:kotlin-reflect")
    implementation("tools.jackson.module:jackson-module-kotlin")
    testImplementation("org.springframework.boot:spring-boot-starter-test")
    testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

kotlin.compilerOptions.allWarningsAsErrors = true

tasks.test {
    useJUnitPlatform()
    jvmArgs("-XX:TieredStopAtLevel=1")
}

fun versionsWith(libraries: List<String>): Map<String, String> {
    val starters = listOf("webflux", "actuator", "jdbc", "websocket", "test").map { "org.springframework.boot:spring-boot-starter-$it" }
    val resolved = configurations.create("with${libraries.size}")
    resolved.dependencies.add(dependencies.platform(bootBom))
    resolved.dependencies.addAll((starters + libraries).map(dependencies::create))
    resolved.resolve()
    return resolved.incoming.resolutionResult.allComponents.mapNotNull { it.moduleVersion }.associate { "${it.module}" to it.version }
}

tasks.register("checkVersions") {
    description = "Fails if our libraries raise a version that Spring Boot has chosen."
    val version = project.property("broker")
    val starter = listOf("spring-boot-starter", "spring-modulith", "spring-websocket").map { "dev.natsbroker:nats-$it:$version" }
    val plain = versionsWith(emptyList())
    fun raisedBy(libraries: List<String>) = versionsWith(libraries).filter { (name, found) -> plain.getOrDefault(name, found) != found }
    fun minor(version: String) = version.split(".").take(2)

    // The broker may raise the patch versions of Netty and Reactor, for their security fixes, and Reactor that of JSpecify.
    val raised = raisedBy(starter) + raisedBy(starter + "dev.natsbroker:nats-broker-test:$version").filterNot { (name, found) ->
        name.matches(Regex("(io.netty|io.projectreactor|org.jspecify).*")) && minor(found) == minor(plain.getValue(name))
    }
    doLast { check(raised.isEmpty()) { "Our POMs raise these versions: $raised" } }
}

