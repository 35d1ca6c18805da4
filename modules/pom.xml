<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>dev.kvserver</groupId>
		<artifactId>kv-parent</artifactId>
		<version>0.5.0-SNAPSHOT</version>
	</parent>
	<artifactId>kv-modules</artifactId>
	<packaging>pom</packaging>
	<name>KV Server modules</name>
	<description>Lists the client and the optional modules for the build</description>

	<modules>
		<module>kv-api</module>
		<module>kv-bom</module>
		<module>client/kv-client</module>
		<module>server/kv-backup</module>
		<module>server/kv-backup-s3</module>
		<module>server/kv-console</module>
		<module>server/kv-etcd</module>
		<module>server/kv-server-jdbc</module>
		<module>server/kv-server-raft</module>
		<module>server/kv-test</module>
		<module>server/kv-v2</module>
		<module>spring/kv-spring-boot-starter-client</module>
		<module>spring/kv-spring-boot-starter-jdbc</module>
		<module>spring/kv-spring-boot-starter-rocksdb</module>
		<module>spring/kv-spring-boot-starter-test</module>
		<module>spring/kv-spring-cache</module>
		<module>spring/kv-spring-cloud</module>
		<module>spring/kv-spring-config</module>
		<module>spring/kv-spring-session</module>
	</modules>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
	</properties>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-javadoc-plugin</artifactId>
				<configuration>
					<!-- This POM is not published, but javadoc:aggregate would skip its modules with it. -->
					<skip>false</skip>
				</configuration>
			</plugin>
		</plugins>
	</build>
</project>
