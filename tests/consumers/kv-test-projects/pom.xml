<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<groupId>com.example</groupId>
	<artifactId>kv-test-projects</artifactId>
	<version>1</version>
	<packaging>pom</packaging>
	<description>Lists the projects that use kv-test as a stranger does. It is not their parent.</description>

	<modules>
		<module>alone</module>
		<module>boot-2.7</module>
		<module>boot-3.5</module>
		<module>junit-4</module>
		<module>junit-6</module>
	</modules>
</project>
