<configuration>
  <!-- Logging for the feed consumers; Logs changes it while nodes run. Standard output is reserved for results. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="dev.likewise.cli.local.LogLayout"/>
    </encoder>
  </appender>
  <logger name="dev.likewise" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
