<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.likewise</groupId>
    <artifactId>likewise-node</artifactId>
    <version>1.0.0-rc.2</version>
  </parent>

  <artifactId>likewise-node-gateway</artifactId>
  <name>Likewise node: gateway</name>
  <description>Serves the public API without storing any data, by calling the cells that partition the users.</description>

  <properties>
    <test.forks>1</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.likewise</groupId>
      <artifactId>likewise-node-features</artifactId>
    </dependency>
  </dependencies>
</project>
