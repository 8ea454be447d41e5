<!-- Without a configuration, Logback prints the debug output of Jetty, Netty and the AWS SDK: tens of megabytes per test class. -->
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} [%thread] %-5level %logger{0}: %msg%n</pattern></encoder>
  </appender>
  <logger name="io.pika" level="DEBUG"/>
  <root level="INFO"><appender-ref ref="out"/></root>
</configuration>
