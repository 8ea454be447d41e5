<configuration>
  <turboFilter class="io.pika.core.logging.RepeatedWarnings"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %-20logger{0} %msg%n%rEx{8}</pattern>
    </encoder>
  </appender>
  <logger name="org.eclipse.jetty" level="WARN"/>
  <logger name="io.javalin" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <!-- It warns with a stack trace at each lookup of a restarting peer's name. -->
  <logger name="io.grpc.internal.ManagedChannelImpl" level="ERROR"/>
  <root level="INFO">
    <appender-ref ref="console"/>
  </root>
</configuration>
