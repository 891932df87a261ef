<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.natsbroker</groupId>
    <artifactId>nats-samples</artifactId>
    <version>0.11.0-SNAPSHOT</version>
  </parent>
  <artifactId>nats-sample-tutorial</artifactId>
  <name>Sample: tutorial</name>
  <description>Follows the manual's tutorial as a reader does.</description>

  <properties>
    <module.name>dev.natsbroker.samples.tutorial</module.name>
  </properties>

  <!-- Those of the tutorial's own pom.xml, and the launcher that runs its test. -->
  <dependencies>
    <dependency>
      <groupId>dev.natsbroker</groupId>
      <artifactId>nats-spring-boot-starter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.natsbroker</groupId>
      <artifactId>nats-broker</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.natsbroker</groupId>
      <artifactId>nats-console</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-jdbc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.natsbroker</groupId>
      <artifactId>nats-broker-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
