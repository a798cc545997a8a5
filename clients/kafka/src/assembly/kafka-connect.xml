<!-- The Connect plugin. The worker provides Kafka's libraries and SLF4J. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>kafka-connect</id>
  <formats>
    <format>dir</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <includes>
        <include>config/*.json</include>
      </includes>
    </fileSet>
  </fileSets>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <includes>
        <include>dev.likewise:*</include>
        <include>com.fasterxml.jackson.core:*</include>
        <include>com.fasterxml.jackson.datatype:*</include>
      </includes>
    </dependencySet>
  </dependencySets>
</assembly>
