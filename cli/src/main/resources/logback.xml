<configuration>
  <!-- What nodes say; client commands log nothing. Results own standard output. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- A peer's or a client's line break must not make a line of its own. -->
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %replace(%msg){'\p{Cntrl}', ' '}%n</pattern>
    </encoder>
  </appender>
  <logger name="dev.likewise" level="${likewise.log:-INFO}"/>
  <!-- While a broker is away, Kafka's client warns many times a second. The commands say it once for each attempt. -->
  <logger name="org.apache.kafka" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
