<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.likewise</groupId>
    <artifactId>likewise</artifactId>
    <version>1.0.0-rc.2</version>
  </parent>

  <artifactId>likewise-node</artifactId>
  <packaging>pom</packaging>

  <name>Likewise node</name>
  <description>The modules of a node and a gateway. ARCHITECTURE.md shows how they depend on each other.</description>

  <modules>
    <module>base</module>
    <module>engine</module>
    <module>http</module>
    <module>likes</module>
    <module>features</module>
    <module>gateway</module>
    <module>server</module>
  </modules>

  <properties>
    <!-- Throws on any buffer that a test leaves behind, without waiting for the garbage collector. -->
    <test.args>-Dio.netty.customResourceLeakDetector=io.netty.util.LeakPresenceDetector</test.args>
  </properties>

  <dependencies>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.likewise</groupId>
      <artifactId>likewise-crdt</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.likewise</groupId>
      <artifactId>likewise-testkit</artifactId>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <!-- A module shares its fixtures with other modules by giving this execution a phase. -->
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <executions>
            <execution>
              <id>fixtures</id>
              <phase>none</phase>
              <goals>
                <goal>test-jar</goal>
              </goals>
              <configuration>
                <!-- A quick build compiles no tests, but must still resolve this jar. -->
                <skip>false</skip>
                <excludes>
                  <exclude>**/*Test.class</exclude>
                  <exclude>**/*Test$*.class</exclude>
                </excludes>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
