<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>org.springframework.boot</groupId>
		<artifactId>spring-boot-starter-parent</artifactId>
		<version>4.2.1</version>
		<relativePath/>
	</parent>
	<groupId>dev.kvserver</groupId>
	<artifactId>sample-app</artifactId>
	<version>0.5.0-SNAPSHOT</version>
	<name>KV Server sample</name>
	<description>Feature flags, a lock and an election, which a web page shares with etcd clients</description>

	<properties>
		<java.version>25</java.version>
		<!-- Without these options, the JDK warns when a library loads native code or uses Unsafe. -->
		<jvm.permissions>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.permissions>
		<spring-boot.run.jvmArguments>${jvm.permissions}</spring-boot.run.jvmArguments>
		<argLine>${jvm.permissions}</argLine>
		<!-- An application is not published to a Maven repository. -->
		<maven.deploy.skip>true</maven.deploy.skip>
	</properties>

	<dependencies>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-spring-boot-starter</artifactId>
			<version>0.5.0-SNAPSHOT</version>
		</dependency>
		<!-- RocksDB, for 'kv.server.store.data-dir'. If the data stays in memory, remove it to save 101 MB. -->
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-spring-boot-starter-rocksdb</artifactId>
			<version>0.5.0-SNAPSHOT</version>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-actuator</artifactId>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-webmvc</artifactId>
		</dependency>
		<dependency>
			<groupId>io.projectreactor</groupId>
			<artifactId>reactor-core</artifactId>
		</dependency>

		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-spring-boot-starter-test</artifactId>
			<version>0.5.0-SNAPSHOT</version>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-webmvc-test</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-jar-plugin</artifactId>
				<configuration>
					<archive>
						<manifestEntries>
							<Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
						</manifestEntries>
					</archive>
				</configuration>
			</plugin>
			<plugin>
				<groupId>org.springframework.boot</groupId>
				<artifactId>spring-boot-maven-plugin</artifactId>
				<configuration>
					<image>
						<env>
							<BPE_DELIM_JAVA_TOOL_OPTIONS xml:space="preserve"> </BPE_DELIM_JAVA_TOOL_OPTIONS>
							<BPE_APPEND_JAVA_TOOL_OPTIONS>${jvm.permissions}</BPE_APPEND_JAVA_TOOL_OPTIONS>
						</env>
					</image>
				</configuration>
			</plugin>
			<plugin>
				<!-- Only runs on request: 'mvn spring-javaformat:apply' formats the sources in Spring's style. -->
				<groupId>io.spring.javaformat</groupId>
				<artifactId>spring-javaformat-maven-plugin</artifactId>
				<version>0.0.48</version>
			</plugin>
		</plugins>
	</build>

	<profiles>
		<profile>
			<!-- Keeps a plain jar in target/plain, since the cluster sample depends on it. A copy can delete this profile. -->
			<id>plain-jar</id>
			<activation>
				<file>
					<exists>${basedir}/../docs/cluster-sample/pom.xml</exists>
				</file>
			</activation>
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-jar-plugin</artifactId>
						<configuration>
							<outputDirectory>${project.build.directory}/plain</outputDirectory>
						</configuration>
					</plugin>
					<plugin>
						<groupId>org.springframework.boot</groupId>
						<artifactId>spring-boot-maven-plugin</artifactId>
						<configuration>
							<!-- The plain jar remains the module's artifact, and an image is built from it. -->
							<attach>false</attach>
							<sourceDirectory>${project.build.directory}/plain</sourceDirectory>
						</configuration>
					</plugin>
				</plugins>
			</build>
		</profile>
	</profiles>
</project>
