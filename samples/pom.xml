<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.natsbroker</groupId>
    <artifactId>nats-broker-parent</artifactId>
    <version>0.11.0-SNAPSHOT</version>
  </parent>
  <artifactId>nats-samples</artifactId>
  <packaging>pom</packaging>
  <name>Samples</name>
  <description>Small Spring Boot applications that show what NATS does.</description>

  <modules>
    <module>orders</module>
    <module>pricing-service</module>
    <module>order-processing</module>
    <module>order-service</module>
    <module>exactly-once</module>
    <module>outbox</module>
    <module>change-data-capture</module>
    <module>session-store</module>
    <module>file-sharing</module>
    <module>webflux</module>
    <module>devices</module>
    <module>kotlin</module>
    <module>console</module>
    <module>tutorial</module>
  </modules>

  <properties>
    <!-- Nobody compiles against it. -->
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- What runs for seconds starts quicker so. -->
    <argLine>-XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=${test.processors}</argLine>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-maven-plugin</artifactId>
          <configuration>
            <!-- The embedded broker's network library is native; newer JDKs warn of that. -->
            <jvmArguments>--enable-native-access=ALL-UNNAMED</jvmArguments>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
