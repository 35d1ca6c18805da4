<?xml version="1.0" encoding="UTF-8"?>
<configuration>
	<appender name="console" class="ch.qos.logback.core.ConsoleAppender">
		<encoder>
			<pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger - %msg%n</pattern>
		</encoder>
	</appender>
	<!-- It reports each torn write it repairs; simulations have thousands. -->
	<logger name="dev.kvserver.server.internal.replication.log.LogRecovery" level="ERROR"/>
	<root level="WARN">
		<appender-ref ref="console"/>
	</root>
</configuration>
