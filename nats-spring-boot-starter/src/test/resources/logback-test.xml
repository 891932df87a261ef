<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <root level="ERROR">
    <appender-ref ref="CONSOLE"/>
  </root>
  <!-- Tests make handlers fail on purpose. -->
  <logger name="dev.natsbroker" level="OFF"/>
  <!-- A test reads its warnings. -->
  <logger name="dev.natsbroker.spring.topology.OtherReaders" level="WARN"/>
</configuration>
