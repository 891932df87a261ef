pluginManagement {
    repositories { mavenCentral() }
    plugins {
        // A mirror of Maven Central may lack the plugin of the latest patch release. The libraries have the exact version.
        id("org.springframework.boot") version providers.gradleProperty("boot").get().replaceAfterLast('.', "0")
        id("io.spring.dependency-management") version "1.1.7"
        kotlin("jvm") version providers.gradleProperty("kotlinVersion").get()
        kotlin("plugin.spring") version providers.gradleProperty("kotlinVersion").get()
    }
}

rootProject.name = "greeter"
