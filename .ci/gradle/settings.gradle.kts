pluginManagement {
    repositories { mavenCentral() }
    plugins {
        id("org.springframework.boot") version providers.gradleProperty("boot").get()
        id("io.spring.dependency-management") version "1.1.7"
        kotlin("jvm") version providers.gradleProperty("kotlinVersion").get()
        kotlin("plugin.spring") version providers.gradleProperty("kotlinVersion").get()
    }
}

rootProject.name = "greeter"
