<?xml version="1.0" encoding="UTF-8"?>
<!-- The Connect plugin for the test of the PostgreSQL recipe. It is not a module, so that only .ci/kafka downloads it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.likewise</groupId>
  <artifactId>jdbc-sink</artifactId>
  <version>1</version>

  <dependencies>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connector-jdbc</artifactId>
      <version>3.5.0.Final</version>
    </dependency>
  </dependencies>

  <build>
    <directory>../../../target/jdbc-sink</directory>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <!-- The worker provides these. -->
          <excludeGroupIds>com.fasterxml.jackson,org.apache.kafka,org.slf4j</excludeGroupIds>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
