<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.likewise</groupId>
    <artifactId>likewise-node</artifactId>
    <version>1.0.0-rc.2</version>
  </parent>

  <artifactId>likewise-node-features</artifactId>
  <name>Likewise node: features</name>
  <description>Everything besides likes, one package each: comments, relations, viewers, the change feed, erasure, Redis and more.</description>

  <properties>
    <test.forks>1</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.likewise</groupId>
      <artifactId>likewise-node-likes</artifactId>
    </dependency>
    <!-- Only for erasure, which must search and rewrite the files of the store. -->
    <dependency>
      <groupId>dev.likewise</groupId>
      <artifactId>likewise-node-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.datasketches</groupId>
      <artifactId>datasketches-java</artifactId>
      <version>6.2.0</version>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
