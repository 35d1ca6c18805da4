<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>org.springframework.boot</groupId>
		<artifactId>spring-boot-starter-parent</artifactId>
		<!-- The Netty of 2.7.18 is too new for the gRPC of jetcd 0.5. -->
		<version>2.7.17</version>
		<relativePath/>
	</parent>
	<groupId>com.example</groupId>
	<artifactId>boot-2.7</artifactId>
	<version>1</version>
	<description>Spring Boot 2.7, JUnit 5.8 and jetcd 0.5</description>

	<properties>
		<!-- The project runs on JDK 25, but this Spring cannot read the class files of Java 25. -->
		<java.version>17</java.version>
	</properties>

	<dependencies>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-test</artifactId>
			<version>0.5.0-SNAPSHOT</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>io.etcd</groupId>
			<artifactId>jetcd-core</artifactId>
			<version>0.5.11</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-test</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<testSourceDirectory>../boot-3.5/src/test/java</testSourceDirectory>
	</build>
</project>
