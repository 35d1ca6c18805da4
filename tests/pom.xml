<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>dev.kvserver</groupId>
		<artifactId>kv-parent</artifactId>
		<version>0.5.0-SNAPSHOT</version>
	</parent>
	<artifactId>kv-tests</artifactId>
	<packaging>pom</packaging>
	<name>KV Server tests</name>
	<description>Lists the modules that test the product and its manual for the build</description>

	<modules>
		<module>kv-architecture</module>
		<module>kv-lint</module>
		<module>kv-test-support</module>
		<module>applications/kv-bystander</module>
		<module>applications/kv-client-only</module>
		<module>applications/kv-coexistence</module>
		<module>applications/kv-memory-only</module>
		<module>applications/kv-rate-limits</module>
		<module>applications/kv-reactive</module>
		<module>applications/kv-security</module>
		<module>manual/kv-guide</module>
		<module>manual/kv-snippets</module>
		<module>performance/kv-benchmarks</module>
		<module>system/kv-conformance</module>
		<module>system/kv-flood</module>
		<module>system/kv-samples</module>
		<module>../docs/cluster-sample</module>
	</modules>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
	</properties>

	<profiles>
		<profile>
			<!-- Adds the modules whose tests need other programs, such as Chromium or Redis, or other versions of Spring. -->
			<id>all-modules</id>
			<modules>
				<module>applications/kv-drop-in</module>
				<module>consumers/kv-oldest-boot</module>
				<module>consumers/kv-oldest-client</module>
				<module>consumers/kv-oldest-cloud</module>
				<module>manual/kv-kotlin</module>
				<module>manual/kv-recipes</module>
				<module>performance/kv-comparison</module>
				<module>system/kv-browser</module>
				<module>system/kv-fuzz</module>
				<module>system/kv-statefulset</module>
			</modules>
		</profile>
	</profiles>
</project>
