<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>dev.kvserver</groupId>
		<artifactId>kv-parent</artifactId>
		<version>0.5.0-SNAPSHOT</version>
		<relativePath>../../../pom.xml</relativePath>
	</parent>
	<artifactId>kv-test</artifactId>
	<name>KV Server for tests</name>
	<description>An etcd-compatible server for the tests of any Java project, without Docker and without dependencies</description>

	<!-- The optional dependencies are packed into the jar. A user's build gets none of these. -->
	<dependencies>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-server-core</artifactId>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>io.netty</groupId>
					<artifactId>netty-transport-native-epoll</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<!-- Only for the command's flags and its log. -->
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-etcd</artifactId>
			<version>${project.version}</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-backup</artifactId>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.jspecify</groupId>
			<artifactId>jspecify</artifactId>
			<scope>provided</scope>
		</dependency>
		<dependency>
			<groupId>org.junit.jupiter</groupId>
			<artifactId>junit-jupiter-api</artifactId>
			<scope>provided</scope>
		</dependency>
		<dependency>
			<groupId>junit</groupId>
			<artifactId>junit</artifactId>
			<scope>provided</scope>
		</dependency>
		<dependency>
			<groupId>io.grpc</groupId>
			<artifactId>grpc-netty</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>io.netty</groupId>
			<artifactId>netty-pkitesting</artifactId>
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
				<artifactId>maven-antrun-plugin</artifactId>
				<executions>
					<execution>
						<!-- What ServerClassLoader loads. Before this phase, the other modules have no jars. -->
						<id>jars-of-the-server</id>
						<phase>prepare-package</phase>
						<goals>
							<goal>run</goal>
						</goals>
						<configuration>
							<target>
								<property name="lib" value="${project.build.outputDirectory}/META-INF/kv-test" />
								<delete dir="${lib}" />
								<copy todir="${lib}" flatten="true">
									<restrict>
										<path refid="maven.runtime.classpath" />
										<name name="*.jar" />
									</restrict>
								</copy>
								<fail message="No jar of the server was copied">
									<condition>
										<resourcecount count="0">
											<fileset dir="${lib}" includes="kv-server-core-*.jar" erroronmissingdir="false" />
										</resourcecount>
									</condition>
								</fail>
								<jar destfile="${lib}/kv-test-server.jar" basedir="${project.build.outputDirectory}" includes="**/internal/server/**" whenmanifestonly="fail">
									<service type="org.slf4j.spi.SLF4JServiceProvider" provider="dev.kvserver.etcd.internal.log.ZapServiceProvider" />
								</jar>
								<pathconvert property="jars" pathsep="${line.separator}">
									<sort>
										<fileset dir="${lib}" />
									</sort>
									<flattenmapper />
								</pathconvert>
								<echo file="${lib}/jars.txt" message="${jars}" />
							</target>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-jar-plugin</artifactId>
				<configuration>
					<excludes>
						<exclude>**/internal/server/**</exclude>
					</excludes>
				</configuration>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-failsafe-plugin</artifactId>
				<configuration>
					<classesDirectory>${project.build.directory}/${project.build.finalName}.jar</classesDirectory>
				</configuration>
			</plugin>
		</plugins>
	</build>
</project>
