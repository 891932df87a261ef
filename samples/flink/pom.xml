<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- The parent does not list it as a module, so that no other build fetches Flink. -->
  <parent>
    <groupId>dev.natsbroker</groupId>
    <artifactId>nats-samples</artifactId>
    <version>0.11.0-SNAPSHOT</version>
  </parent>
  <artifactId>nats-sample-flink</artifactId>
  <name>Sample: stream processing with Flink</name>
  <description>Counts the messages of each key of a partitioned stream.</description>

  <properties>
    <module.name>dev.natsbroker.samples.flink</module.name>
    <spring-boot.run.skip>false</spring-boot.run.skip>
    <!-- Flink's own dependencies do not converge. -->
    <enforcer.skipRules>dependencyConvergence</enforcer.skipRules>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-clients</artifactId>
      <version>${flink.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-connector-base</artifactId>
      <version>${flink.version}</version>
    </dependency>
    <dependency>
      <groupId>io.synadia</groupId>
      <artifactId>flink-connector-nats</artifactId>
      <version>${flink-connector-nats.version}</version>
      <exclusions>
        <!-- It would bring parts of Flink 1.20. -->
        <exclusion>
          <groupId>org.apache.flink</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
