<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>

	<!-- As in an application, this parent manages all versions except those of KV Server. -->
	<parent>
		<groupId>org.springframework.boot</groupId>
		<artifactId>spring-boot-starter-parent</artifactId>
		<version>4.1.3</version>
		<relativePath/>
	</parent>
	<groupId>dev.kvserver</groupId>
	<artifactId>kv-oldest-cloud</artifactId>
	<version>0.5.0-SNAPSHOT</version>
	<name>KV Server on the oldest Spring Cloud</name>
	<description>The tests of kv-spring-cloud with the oldest supported versions of Spring Cloud and Spring Boot</description>

	<properties>
		<!-- Tests block in CompletableFuture.runAsync, which has only one thread on two cores. -->
		<argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.util.concurrent.ForkJoinPool.common.parallelism=16</argLine>
		<maven.deploy.skip>true</maven.deploy.skip>
		<maven.install.skip>true</maven.install.skip>
		<spring-cloud.version>5.0.5</spring-cloud.version>
	</properties>

	<dependencies>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-spring-cloud</artifactId>
			<version>${project.version}</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-restclient</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-test</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-webclient</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-webmvc</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.cloud</groupId>
			<artifactId>spring-cloud-starter-loadbalancer</artifactId>
			<version>${spring-cloud.version}</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-spring-config</artifactId>
			<version>${project.version}</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-test-support</artifactId>
			<version>${project.version}</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-spring-boot-starter-rocksdb</artifactId>
			<version>${project.version}</version>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-surefire-plugin</artifactId>
				<configuration>
					<redirectTestOutputToFile>true</redirectTestOutputToFile>
					<!-- The tests only need what this starter depends on. With it, each of them would need a data directory. -->
					<classpathDependencyExcludes>dev.kvserver:kv-spring-boot-starter-rocksdb</classpathDependencyExcludes>
					<systemPropertyVariables>
						<junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
						<keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
					</systemPropertyVariables>
					<excludes>
						<!-- It is about the timing of registrations under load. -->
						<exclude>**/RollingRestartTests.java</exclude>
					</excludes>
					<testClassesDirectory>../../../modules/spring/kv-spring-cloud/target/test-classes</testClassesDirectory>
				</configuration>
			</plugin>
		</plugins>
	</build>
</project>
