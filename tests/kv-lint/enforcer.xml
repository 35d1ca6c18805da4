<?xml version="1.0" encoding="UTF-8"?>
<enforcer>
	<rules>
		<bannedDependencies>
			<excludes>
				<!-- These do not enforce the limit of concurrent streams from the first frame on. -->
				<exclude>io.grpc:grpc-netty:(,1.83.1)</exclude>
				<!-- These do not limit the memory of HTTP/2 connections, and allow request smuggling over HTTP/1. -->
				<exclude>io.netty:netty-codec-http*:(,4.2.20.Final)</exclude>
			</excludes>
			<message>A remote client can exploit this version of grpc-java or Netty. Import a newer io.grpc:grpc-bom or io.netty:netty-bom.</message>
		</bannedDependencies>
	</rules>
</enforcer>
