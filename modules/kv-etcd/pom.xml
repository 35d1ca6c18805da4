<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>dev.kvserver</groupId>
		<artifactId>kv-parent</artifactId>
		<version>0.1.0-SNAPSHOT</version>
		<relativePath>../../pom.xml</relativePath>
	</parent>
	<artifactId>kv-etcd</artifactId>
	<name>KV Server command</name>
	<description>A command that replaces etcd</description>

	<properties>
		<distribution>${project.build.directory}/etcd</distribution>
	</properties>

	<dependencies>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-client</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-server-core</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-server-raft</artifactId>
		</dependency>
		<dependency>
			<groupId>org.jspecify</groupId>
			<artifactId>jspecify</artifactId>
		</dependency>
		<dependency>
			<groupId>org.slf4j</groupId>
			<artifactId>slf4j-api</artifactId>
		</dependency>
		<dependency>
			<groupId>org.yaml</groupId>
			<artifactId>snakeyaml</artifactId>
		</dependency>
		<dependency>
			<groupId>com.tngtech.archunit</groupId>
			<artifactId>archunit</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.assertj</groupId>
			<artifactId>assertj-core</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.junit.jupiter</groupId>
			<artifactId>junit-jupiter</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-test-support</artifactId>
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
						<manifest>
							<addClasspath>true</addClasspath>
							<addDefaultImplementationEntries>true</addDefaultImplementationEntries>
							<mainClass>dev.kvserver.etcd.Main</mainClass>
						</manifest>
						<manifestEntries>
							<!-- RocksDB and Netty load native libraries; newer JDKs warn without this. -->
							<Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
						</manifestEntries>
					</archive>
				</configuration>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-dependency-plugin</artifactId>
				<executions>
					<execution>
						<id>libraries</id>
						<phase>package</phase>
						<goals>
							<goal>copy-dependencies</goal>
						</goals>
						<configuration>
							<includeScope>runtime</includeScope>
							<outputDirectory>${distribution}/lib</outputDirectory>
							<useBaseVersion>true</useBaseVersion>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-antrun-plugin</artifactId>
				<executions>
					<execution>
						<!-- Native libraries are next to the jars, so that they are not unpacked at each start. -->
						<id>distribution</id>
						<phase>package</phase>
						<goals>
							<goal>run</goal>
						</goals>
						<configuration>
							<target>
								<property name="lib" value="${distribution}/lib" />
								<property name="rocksdb" value="rocksdbjni-${rocksdb.version}.jar" />
								<copy file="${project.build.directory}/${project.build.finalName}.jar" tofile="${lib}/kv-etcd.jar" preservelastmodified="true" />
								<unzip src="${lib}/${rocksdb}" dest="${lib}/native">
									<patternset includes="*-linux64*,*-linux-aarch64*,*-osx-*" />
								</unzip>
								<unzip dest="${lib}/native">
									<fileset dir="${lib}" includes="netty-transport-native-*.jar" />
									<patternset includes="**/*.so" />
									<mapper type="flatten" />
								</unzip>
								<jar destfile="${project.build.directory}/${rocksdb}">
									<zipfileset src="${lib}/${rocksdb}" includes="**/*.class" />
								</jar>
								<move file="${project.build.directory}/${rocksdb}" todir="${lib}" />
								<copy todir="${distribution}">
									<fileset dir="src/main/dist" />
									<fileset dir="${maven.multiModuleProjectDirectory}" includes="LICENSE" />
								</copy>
								<chmod file="${distribution}/bin/etcd" perm="755" />
								<tar destfile="${project.build.directory}/${project.build.finalName}.tar.gz" compression="gzip">
									<tarfileset dir="${distribution}" prefix="${project.build.finalName}" excludes="bin/**,lib/classes*" />
									<tarfileset dir="${distribution}" prefix="${project.build.finalName}" includes="bin/**" filemode="755" />
								</tar>
								<!-- Creates the class archive. -->
								<exec executable="${distribution}/bin/etcd" failonerror="true">
									<arg value="--version" />
								</exec>
							</target>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-enforcer-plugin</artifactId>
				<executions>
					<execution>
						<id>command-stays-light</id>
						<goals>
							<goal>enforce</goal>
						</goals>
						<configuration>
							<rules>
								<bannedDependencies>
									<excludes>
										<exclude>org.springframework*:*</exclude>
										<exclude>ch.qos.logback:*</exclude>
										<exclude>dev.kvserver:kv-spring-boot-*</exclude>
									</excludes>
									<message>The command starts without Spring and writes its log itself.</message>
								</bannedDependencies>
							</rules>
						</configuration>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>
</project>
