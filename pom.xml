<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.likewise</groupId>
  <artifactId>likewise</artifactId>
  <version>1.0.0-rc.1</version>
  <packaging>pom</packaging>

  <name>Likewise</name>
  <description>An active-active, multi-region like counter built on delta-state CRDTs.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- Dependencies point one way: crdt <- replication <- node <- cli; simulations beside them. The client needs none. -->
  <modules>
    <module>simulations/testkit</module>
    <module>crdt</module>
    <module>replication</module>
    <module>node</module>
    <module>clients/java</module>
    <module>clients/notifications</module>
    <module>clients/kafka</module>
    <module>clients/testcontainers</module>
    <module>cli</module>
    <module>simulations</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The same sources give the same jars, byte for byte. -->
    <project.build.outputTimestamp>2025-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- The modules that applications compile against override these. -->
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>

    <micrometer.version>1.17.4</micrometer.version>
    <picocli.version>4.7.7</picocli.version>
    <postgresql.version>42.7.15</postgresql.version>
    <slf4j.version>2.0.20</slf4j.version>

    <!--
      A test ends before the optimizing compiler pays off, and huge pages save a tenth of the CPU time in a virtual
      machine. Older JDKs and other systems ignore the options that they lack. A module adds its own in test.args.
    -->
    <test.jvm>
      -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m -XX:+IgnoreUnrecognizedVMOptions
      -XX:+UseTransparentHugePages --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
    </test.jvm>
    <test.args/>
    <test.forks>2</test.forks>
    <!-- JUnit tag expressions. The profiles at the end select other tiers; see docs/internals/testing.md. -->
    <test.groups/>
    <test.excluded.groups>slow</test.excluded.groups>
    <test.reports>surefire-reports</test.reports>
    <!-- Whether to omit the two lines for each test class. Failures and totals are always printed. -->
    <test.quiet>true</test.quiet>
    <!-- The image that container tests run. -->
    <image>likewise</image>
    <!-- Recorded like traces. If the folder is missing, tests that replay them are skipped with a message. -->
    <traces>${maven.multiModuleProjectDirectory}/../shared/traces</traces>

    <!--
      Used by the profile `full`. Error Prone's defaults apply, with warnings as errors, except:
      FutureReturnValueIgnored  every Netty write returns a future that the pipeline handles
      MissingSummary            a one-line Javadoc may be only an @return or @param
      StringSplitter            its remedy is Guava, which is not a dependency
    -->
    <errorprone.args>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-(test-)?sources/.* -Xep:FutureReturnValueIgnored:OFF -Xep:MissingSummary:OFF -Xep:StringSplitter:OFF</errorprone.args>
  </properties>

  <!-- What several modules use. A module states the versions of the libraries that only it uses. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>2.23.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>4.2.22.Final</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>1.68.0</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>6.1.3</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.testcontainers</groupId>
        <artifactId>testcontainers-bom</artifactId>
        <version>2.0.5</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-crdt</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-crdt</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-replication</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-replication</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-node</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-notifications</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.likewise</groupId>
        <artifactId>likewise-testkit</artifactId>
        <version>${project.version}</version>
        <scope>test</scope>
      </dependency>

      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>1.6.10</version>
      </dependency>
      <dependency>
        <groupId>com.ibm.icu</groupId>
        <artifactId>icu4j</artifactId>
        <version>79.1</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit6</artifactId>
        <version>1.5.1</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <!-- Version 3 does not run on Java 25 (ADR 0036). -->
        <groupId>org.apache.datasketches</groupId>
        <artifactId>datasketches-memory</artifactId>
        <version>2.2.1</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>4.3.0</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>redis.clients</groupId>
        <artifactId>jedis</artifactId>
        <version>6.2.0</version>
        <scope>test</scope>
        <exclusions>
          <!-- Caffeine brings a newer version. -->
          <exclusion>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>2.2.2</version>
      </dependency>
      <!-- Only for the file axe.min.js, which the browser tests run in the page. -->
      <dependency>
        <groupId>com.deque.html.axe-core</groupId>
        <artifactId>selenium</artifactId>
        <version>4.11.1</version>
        <scope>test</scope>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.seleniumhq.selenium</groupId>
        <artifactId>selenium-chrome-driver</artifactId>
        <version>4.52.0</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>3.27.7</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes>
          <include>LICENSE</include>
          <include>NOTICE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>

    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <proc>none</proc>
            <compilerArgs>
              <!-- The optional warnings of JDK 17. With "all", each newer JDK would add rules of its own. -->
              <arg>-Xlint:auxiliaryclass,cast,classfile,deprecation,dep-ann,divzero,empty,fallthrough,finally</arg>
              <arg>-Xlint:overloads,overrides,path,rawtypes,serial,static,text-blocks,try,unchecked,varargs</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <forkCount>${test.forks}</forkCount>
            <reportsDirectory>${project.build.directory}/${test.reports}</reportsDirectory>
            <!-- Logs go to CLASS-output.txt in that directory. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <statelessTestsetInfoReporter>
              <disable>${test.quiet}</disable>
            </statelessTestsetInfoReporter>
            <!-- Lets -Dtest=NAME work from the root, where most modules have no such test. -->
            <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
            <trimStackTrace>false</trimStackTrace>
            <argLine>${test.jvm} ${test.args}</argLine>
            <groups>${test.groups}</groups>
            <excludedGroups>${test.excluded.groups}</excludedGroups>
            <systemPropertyVariables>
              <traces>${traces}</traces>
              <likewise.root>${maven.multiModuleProjectDirectory}</likewise.root>
              <likewise.image>${image}</likewise.image>
              <test.fork>$${surefire.forkNumber}</test.fork>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <addMavenDescriptor>false</addMavenDescriptor>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
            <!-- Build the test jar even without tests, because other modules depend on it. -->
            <skipIfEmpty>false</skipIfEmpty>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <silent>true</silent>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <!-- Fixed, so that the check also works where there is no git. -->
            <lineEndings>UNIX</lineEndings>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
              </includes>
              <removeUnusedImports/>
              <importOrder>
                <order>\#,</order>
              </importOrder>
              <palantirJavaFormat>
                <version>2.103.0</version>
              </palantirJavaFormat>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
            <formats>
              <format>
                <includes>
                  <include>src/*/protobuf/**/*.proto</include>
                  <include>src/*/resources/**/*.properties</include>
                  <include>src/*/resources/**/*.xml</include>
                  <include>pom.xml</include>
                </includes>
                <trimTrailingWhitespace/>
                <endWithNewline/>
              </format>
            </formats>
          </configuration>
        </plugin>

        <!-- The remaining plugins are for releases. A default build neither runs nor downloads them. -->
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <!-- The group `missing` would demand an @param and an @return that repeat the summary. -->
            <doclint>all,-missing</doclint>
            <failOnWarnings>true</failOnWarnings>
            <quiet>true</quiet>
            <detectOfflineLinks>false</detectOfflineLinks>
            <bottom>Likewise is licensed under the Apache License 2.0.</bottom>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <configuration>
            <schemaVersion>1.6</schemaVersion>
            <outputFormat>json</outputFormat>
            <skipAttach>true</skipAttach>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>versions-maven-plugin</artifactId>
          <version>2.23.0</version>
          <configuration>
            <generateBackupPoms>false</generateBackupPoms>
            <updateBuildOutputTimestampPolicy>never</updateBuildOutputTimestampPolicy>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>toolchain</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                  <message>Likewise is built with Java 17 or newer; set JAVA_HOME.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
          <!-- Runs late, because it needs the test jars of earlier modules, which `mvn compile` does not make. -->
          <execution>
            <id>dependencies</id>
            <phase>verify</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <dependencyConvergence/>
                <requirePluginVersions>
                  <phases>verify</phases>
                  <unCheckedPluginList>org.apache.maven.plugins:maven-deploy-plugin,org.apache.maven.plugins:maven-site-plugin</unCheckedPluginList>
                </requirePluginVersions>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Builds only the jars, for the launcher. -->
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <skipTests>true</skipTests>
        <maven.compiler.failOnWarning>false</maven.compiler.failOnWarning>
        <enforcer.skip>true</enforcer.skip>
      </properties>
    </profile>
    <!-- A test that is selected with -Dtest=NAME runs even if it is slow. -->
    <profile>
      <id>selected</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <test.excluded.groups>privileged | containers | third-party</test.excluded.groups>
        <test.quiet>false</test.quiet>
      </properties>
    </profile>
    <!-- Adds the slow tests, Error Prone and the format check. -->
    <profile>
      <id>full</id>
      <properties>
        <test.excluded.groups>privileged | containers | third-party | exclusive</test.excluded.groups>
        <test.quiet>false</test.quiet>
      </properties>
      <build>
        <plugins>
          <!-- Otherwise Error Prone would not see the classes that a default build has already compiled. -->
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>recompile</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}</directory>
                      <includes>
                        <include>classes/**</include>
                        <include>test-classes/**</include>
                      </includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <proc combine.self="override"/>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>${errorprone.args}</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>2.42.0</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <sim.seeds>500</sim.seeds>
              </systemPropertyVariables>
            </configuration>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format</id>
                <phase>process-sources</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Runs only the tests with special needs: -Dtier=privileged, third-party or containers. -->
    <profile>
      <id>tier</id>
      <activation>
        <property>
          <name>tier</name>
        </property>
      </activation>
      <properties>
        <test.groups>${tier}</test.groups>
        <test.excluded.groups/>
        <!-- One cluster keeps two cores busy. -->
        <test.forks>1</test.forks>
        <test.quiet>false</test.quiet>
      </properties>
    </profile>
  </profiles>
</project>
