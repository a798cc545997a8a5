<?xml version="1.0" encoding="UTF-8"?>
<!-- An application that gets Likewise from the unpacked Maven repository, as in docs/how-to/operate/install.md. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>application</artifactId>
  <version>1.0</version>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <repositories>
    <repository>
      <id>likewise</id>
      <url>${project.baseUri}likewise-java</url>
    </repository>
  </repositories>

  <dependencies>
    <dependency>
      <groupId>dev.likewise</groupId>
      <artifactId>likewise-client</artifactId>
      <version>1.0.0-rc.2</version>
    </dependency>
    <dependency>
      <groupId>dev.likewise</groupId>
      <artifactId>likewise-testcontainers</artifactId>
      <version>1.0.0-rc.2</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
    </plugins>
  </build>
</project>
