<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.natsbroker</groupId>
    <artifactId>nats-broker-parent</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>nats-broker-bom</artifactId>
  <packaging>pom</packaging>
  <name>NATS broker BOM</name>
  <description>The versions of all artifacts of the NATS broker and its Spring Boot starter.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.natsbroker</groupId>
        <artifactId>nats-broker</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.natsbroker</groupId>
        <artifactId>nats-broker-test</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.natsbroker</groupId>
        <artifactId>nats-autoconfigure</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.natsbroker</groupId>
        <artifactId>nats-spring</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.natsbroker</groupId>
        <artifactId>nats-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.natsbroker</groupId>
        <artifactId>nats-spring-modulith</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.natsbroker</groupId>
        <artifactId>nats-spring-cloud-stream</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- Installed without the parent, whose versions of other libraries would reach the applications that import this. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>flatten</id>
            <phase>process-resources</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
            <configuration>
              <flattenMode>bom</flattenMode>
              <pomElements>
                <properties>remove</properties>
              </pomElements>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
