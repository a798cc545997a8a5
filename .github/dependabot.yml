# Minor and patch updates arrive as one pull request for each ecosystem. Each major update has its own.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /docs/examples/spring-boot, /clients/kafka/src/test/jdbc-sink, /packaging/checks/*]
    schedule:
      interval: weekly
    groups:
      maven:
        update-types: [minor, patch]
    ignore:
      - dependency-name: dev.likewise:*
      # Version 3 does not run on Java 25 (ADR 0036).
      - dependency-name: org.apache.datasketches:*
        update-types: [version-update:semver-major]
      # Newer versions need Maven 3.9.
      - dependency-name: io.github.ascopes:protobuf-maven-plugin
        versions: ["[4,)"]
      - dependency-name: org.codehaus.mojo:versions-maven-plugin
        versions: ["[2.24,)"]

  - package-ecosystem: npm
    directories: [/clients/web, /.ci/clients, /.ci/web, /docs/images]
    schedule:
      interval: weekly
    groups:
      npm:
        update-types: [minor, patch]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        update-types: [minor, patch]

  - package-ecosystem: docker
    directory: /docker
    schedule:
      interval: weekly
    groups:
      docker:
        update-types: [minor, patch]

  - package-ecosystem: docker-compose
    directory: /docker
    schedule:
      interval: weekly
    groups:
      compose:
        update-types: [minor, patch]
