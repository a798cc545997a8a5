<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="dev.likewise.kafka.command.RepeatedWarnings"/>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSX,UTC} %-5level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="dev.likewise" level="INFO"/>
  <!-- LIKEWISE_JAVA_OPTS=-Dlog=INFO also shows what Kafka's libraries are doing, and all their warnings. -->
  <root level="${log:-WARN}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
