<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.natsbroker</groupId>
    <artifactId>nats-broker-parent</artifactId>
    <version>0.11.0-SNAPSHOT</version>
  </parent>
  <artifactId>nats-console</artifactId>
  <name>NATS console</name>
  <description>The page of the web console, which the broker serves from the class path.</description>

  <!--
    The NATS client in package.json stays at the newest version for which the registry has all of its parts: kv and obj each ask for their own
    version of the others, so a mix would bundle the client twice.
  -->
  <properties>
    <module.name>dev.natsbroker.console</module.name>
    <!-- Whether a build without Node.js fails, instead of leaving out the page. It does in the profiles that make the archive. -->
    <console.required>false</console.required>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun-plugin.version}</version>
        <executions>
          <execution>
            <id>page</id>
            <phase>compile</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="build.xml" target="page"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>test</id>
            <phase>test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="build.xml" target="test"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The browser tests ask for this class path, to run the starter's OpenID Connect callout. -->
    <profile>
      <id>callout</id>
      <dependencies>
        <dependency>
          <groupId>org.springframework</groupId>
          <artifactId>spring-messaging</artifactId>
        </dependency>
        <dependency>
          <groupId>org.springframework.security</groupId>
          <artifactId>spring-security-oauth2-jose</artifactId>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>archive</id>
      <properties>
        <console.required>true</console.required>
      </properties>
    </profile>
    <profile>
      <id>full</id>
      <properties>
        <console.required>true</console.required>
      </properties>
    </profile>
    <profile>
      <id>release</id>
      <properties>
        <console.required>true</console.required>
      </properties>
      <build>
        <plugins>
          <!-- Maven Central wants both jars, also of a module without Java. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>sources</classifier>
                  <classesDirectory>src</classesDirectory>
                </configuration>
              </execution>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>javadoc</classifier>
                  <includes>META-INF/LICENSE</includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
