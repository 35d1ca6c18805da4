<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>dev.kvserver</groupId>
		<artifactId>kv-parent</artifactId>
		<version>0.5.0-SNAPSHOT</version>
		<relativePath>../../../../pom.xml</relativePath>
	</parent>
	<artifactId>kv-empty-app</artifactId>
	<description>The class paths of the applications that "compare" measures</description>

	<dependencies>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-webmvc</artifactId>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-actuator</artifactId>
		</dependency>
	</dependencies>

	<profiles>
		<profile>
			<id>starter</id>
			<dependencies>
				<dependency>
					<groupId>dev.kvserver</groupId>
					<artifactId>kv-spring-boot-starter</artifactId>
				</dependency>
			</dependencies>
		</profile>
		<profile>
			<id>rocksdb</id>
			<dependencies>
				<dependency>
					<groupId>dev.kvserver</groupId>
					<artifactId>kv-spring-boot-starter-rocksdb</artifactId>
				</dependency>
			</dependencies>
		</profile>
	</profiles>
</project>
