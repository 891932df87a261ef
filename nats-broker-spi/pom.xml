<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.natsbroker</groupId>
    <artifactId>nats-broker-parent</artifactId>
    <version>0.11.0-SNAPSHOT</version>
  </parent>
  <artifactId>nats-broker-spi</artifactId>
  <name>NATS broker SPI</name>
  <description>What the engine and its Raft module share: the file layer, and the ports of consensus.</description>

  <properties>
    <module.name>dev.natsbroker.broker.spi</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apiguardian</groupId>
      <artifactId>apiguardian-api</artifactId>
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
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <configuration>
            <!-- Where the internal types are that the documented ones use; the plugin's legacy mode names no source path. -->
            <additionalOptions>-sourcepath '${project.build.sourceDirectory}'</additionalOptions>
            <sourceFileIncludes>
              <sourceFileInclude>dev/natsbroker/broker/disk/Disk.java</sourceFileInclude>
              <sourceFileInclude>dev/natsbroker/broker/disk/DiskFile.java</sourceFileInclude>
              <sourceFileInclude>dev/natsbroker/broker/disk/DiskFullException.java</sourceFileInclude>
              <sourceFileInclude>dev/natsbroker/broker/disk/LostWritesException.java</sourceFileInclude>
            </sourceFileIncludes>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- The simulated disk and the contract of a replicated log serve the tests of the modules above. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Maven resolves the dependencies of tests even if it skips them. -->
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
