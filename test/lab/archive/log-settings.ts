/** Returns the text of both files. Without them, log4j says nothing and logback everything. */
export const logSettings = (level: 'INFO' | 'WARN'): Readonly<Record<'log4j.properties' | 'logback.xml', string>> => ({
  'log4j.properties': `log4j.rootLogger=${level}, console
log4j.appender.console=org.apache.log4j.ConsoleAppender
log4j.appender.console.layout=org.apache.log4j.SimpleLayout`,
  'logback.xml': `<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <root level="${level}"><appender-ref ref="console"/></root>
</configuration>`,
})
