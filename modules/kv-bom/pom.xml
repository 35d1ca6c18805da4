<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>

	<!-- Without a parent, since importing applications would inherit its managed versions. -->
	<groupId>dev.kvserver</groupId>
	<artifactId>kv-bom</artifactId>
	<version>0.1.0-SNAPSHOT</version>
	<packaging>pom</packaging>
	<name>KV Server BOM</name>
	<description>Versions of KV Server's modules and of the network libraries with which they are tested</description>
	<url>https://kvserver.dev</url>
	<licenses>
		<license>
			<name>Apache License, Version 2.0</name>
			<url>https://www.apache.org/licenses/LICENSE-2.0</url>
		</license>
	</licenses>
	<developers>
		<developer>
			<name>The maintainers of KV Server</name>
			<url>https://kvserver.dev</url>
		</developer>
	</developers>
	<scm>
		<connection>scm:git:https://kvserver.dev/kv-server.git</connection>
		<url>https://kvserver.dev/kv-server</url>
	</scm>

	<properties>
		<grpc-java.version>1.84.1</grpc-java.version>
		<netty.version>4.2.20.Final</netty.version>
	</properties>

	<dependencyManagement>
		<dependencies>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-proto</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-api</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-server-core</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-server-raft</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-client</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-boot-starter</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-boot-starter-test</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-cloud</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>io.grpc</groupId>
				<artifactId>grpc-bom</artifactId>
				<version>${grpc-java.version}</version>
				<type>pom</type>
				<scope>import</scope>
			</dependency>
			<dependency>
				<groupId>io.netty</groupId>
				<artifactId>netty-bom</artifactId>
				<version>${netty.version}</version>
				<type>pom</type>
				<scope>import</scope>
			</dependency>
		</dependencies>
	</dependencyManagement>

	<build>
		<pluginManagement>
			<plugins>
				<!-- "./mvnw spring-javaformat:apply" needs to find the plugin in every module. -->
				<plugin>
					<groupId>io.spring.javaformat</groupId>
					<artifactId>spring-javaformat-maven-plugin</artifactId>
					<version>0.0.48</version>
				</plugin>
			</plugins>
		</pluginManagement>
	</build>

	<!-- As in kv-parent. -->
	<profiles>
		<profile>
			<id>release</id>
			<properties>
				<altDeploymentRepository>folder::file:${maven.multiModuleProjectDirectory}/target/repository</altDeploymentRepository>
				<maven.install.skip>true</maven.install.skip>
			</properties>
		</profile>
		<profile>
			<id>sign</id>
			<activation>
				<property>
					<name>env.MAVEN_GPG_KEY</name>
				</property>
			</activation>
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-gpg-plugin</artifactId>
						<version>3.2.8</version>
						<configuration>
							<signer>bc</signer>
						</configuration>
						<executions>
							<execution>
								<goals>
									<goal>sign</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
	</profiles>
</project>
