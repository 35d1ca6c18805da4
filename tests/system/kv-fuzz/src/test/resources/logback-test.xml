<?xml version="1.0" encoding="UTF-8"?>
<configuration>
	<!-- At this level, a connection logs the exception that closes it. -->
	<logger name="dev.kvserver.server.internal.transport" level="DEBUG"/>
	<logger name="dev.kvserver.raft.internal.peer.PeerRequests" level="DEBUG"/>
	<!-- It is right to log an error if a member reports other data. -->
	<logger name="dev.kvserver.raft.internal.member.HashComparison" level="OFF"/>
	<!-- Faults adds the only appender. -->
	<root level="WARN"/>
</configuration>
