<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>dev.kvserver</groupId>
		<artifactId>kv-parent</artifactId>
		<version>0.5.0-SNAPSHOT</version>
		<relativePath>../../../pom.xml</relativePath>
	</parent>
	<artifactId>kv-etcd</artifactId>
	<name>KV Server command</name>
	<description>A command that replaces etcd</description>

	<properties>
		<distribution>${project.build.directory}/etcd</distribution>
	</properties>

	<!-- Dependencies of libraries that the distribution leaves out. DistributionIT checks that no other jar is unused. -->
	<dependencyManagement>
		<dependencies>
			<!-- Only annotations. -->
			<dependency>
				<groupId>com.google.android</groupId>
				<artifactId>annotations</artifactId>
				<scope>provided</scope>
			</dependency>
			<dependency>
				<groupId>com.google.code.findbugs</groupId>
				<artifactId>jsr305</artifactId>
				<scope>provided</scope>
			</dependency>
			<dependency>
				<groupId>com.google.errorprone</groupId>
				<artifactId>error_prone_annotations</artifactId>
				<scope>provided</scope>
			</dependency>
			<dependency>
				<groupId>com.google.j2objc</groupId>
				<artifactId>j2objc-annotations</artifactId>
				<scope>provided</scope>
			</dependency>
			<dependency>
				<groupId>org.checkerframework</groupId>
				<artifactId>checker-qual</artifactId>
				<scope>provided</scope>
			</dependency>
			<dependency>
				<groupId>org.codehaus.mojo</groupId>
				<artifactId>animal-sniffer-annotations</artifactId>
				<scope>provided</scope>
			</dependency>
			<dependency>
				<groupId>software.amazon.awssdk</groupId>
				<artifactId>annotations</artifactId>
				<scope>provided</scope>
			</dependency>
			<!-- Empty. -->
			<dependency>
				<groupId>com.google.guava</groupId>
				<artifactId>listenablefuture</artifactId>
				<scope>provided</scope>
			</dependency>
			<dependency>
				<groupId>io.grpc</groupId>
				<artifactId>grpc-context</artifactId>
				<scope>provided</scope>
			</dependency>
			<!-- No class of the command leads to them. -->
			<dependency>
				<groupId>io.netty</groupId>
				<artifactId>netty-codec-compression</artifactId>
				<scope>provided</scope>
			</dependency>
			<dependency>
				<groupId>io.netty</groupId>
				<artifactId>netty-codec-socks</artifactId>
				<scope>provided</scope>
			</dependency>
			<dependency>
				<groupId>software.amazon.awssdk</groupId>
				<artifactId>http-auth-aws-eventstream</artifactId>
				<scope>provided</scope>
			</dependency>
		</dependencies>
	</dependencyManagement>

	<dependencies>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-client</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-console</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-v2</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-server-core</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-server-jdbc</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-server-raft</artifactId>
		</dependency>
		<dependency>
			<groupId>org.jspecify</groupId>
			<artifactId>jspecify</artifactId>
			<scope>provided</scope>
		</dependency>
		<dependency>
			<groupId>org.slf4j</groupId>
			<artifactId>slf4j-api</artifactId>
		</dependency>
		<dependency>
			<groupId>org.yaml</groupId>
			<artifactId>snakeyaml</artifactId>
		</dependency>
		<!-- Last on the class path, so that other classes are not searched in their jars. -->
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-backup</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-backup-s3</artifactId>
			<scope>runtime</scope>
		</dependency>
		<dependency>
			<groupId>org.rocksdb</groupId>
			<artifactId>rocksdbjni</artifactId>
		</dependency>
		<dependency>
			<groupId>com.zaxxer</groupId>
			<artifactId>HikariCP</artifactId>
		</dependency>
		<dependency>
			<groupId>org.postgresql</groupId>
			<artifactId>postgresql</artifactId>
			<scope>runtime</scope>
		</dependency>
		<!-- The distribution only has the libraries of BoringSSL for Linux. -->
		<dependency>
			<groupId>io.netty</groupId>
			<artifactId>netty-tcnative-boringssl-static</artifactId>
			<scope>runtime</scope>
		</dependency>
		<dependency>
			<groupId>com.tngtech.archunit</groupId>
			<artifactId>archunit</artifactId>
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
				<artifactId>maven-jar-plugin</artifactId>
				<configuration>
					<archive>
						<manifest>
							<addClasspath>true</addClasspath>
							<addDefaultImplementationEntries>true</addDefaultImplementationEntries>
							<mainClass>dev.kvserver.etcd.internal.Main</mainClass>
						</manifest>
						<manifestEntries>
							<!-- Users can add this file for MySQL or MariaDB. -->
							<Class-Path>jdbc-driver.jar</Class-Path>
							<!-- RocksDB and Netty load native libraries, about which the JDK would warn. -->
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
						<!-- The last build may have had other libraries or another version. -->
						<id>empty-distribution</id>
						<phase>prepare-package</phase>
						<goals>
							<goal>run</goal>
						</goals>
						<configuration>
							<target>
								<delete dir="${distribution}" />
							</target>
						</configuration>
					</execution>
					<execution>
						<!-- Native libraries are next to the jars, so that no start unpacks them into a directory that may forbid execution. -->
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
									<patternset includes="*-linux64*,*-linux-aarch64*,*-osx-*,*-win64*" />
								</unzip>
								<!-- On Windows, the JVM looks for a name without the prefix. -->
								<move file="${lib}/native/librocksdbjni-win64.dll" tofile="${lib}/native/rocksdbjni-win64.dll" />
								<unzip dest="${lib}/native">
									<fileset dir="${lib}" includes="netty-transport-native-*.jar,netty-tcnative-*.jar" />
									<patternset includes="**/*.so" />
									<mapper type="flatten" />
								</unzip>
								<unzip dest="${distribution}/licenses/netty-tcnative">
									<fileset dir="${lib}" includes="netty-tcnative-boringssl-*-linux-x86_64.jar" />
									<patternset includes="META-INF/*.txt,META-INF/license/*" />
									<cutdirsmapper dirs="1" />
								</unzip>
								<!-- Its files have the same name for all processors, so each is in a directory named like "uname -m". -->
								<unzip src="${lib}/zstd-jni-${zstd.version}.jar" dest="${lib}/native">
									<patternset includes="linux/amd64/*,linux/aarch64/*,darwin/*/*" />
									<firstmatchmapper>
										<globmapper from="linux/amd64/*" to="x86_64/*" />
										<globmapper from="linux/aarch64/*" to="aarch64/*" />
										<globmapper from="darwin/x86_64/*" to="x86_64/*" />
										<globmapper from="darwin/aarch64/*" to="arm64/*" />
									</firstmatchmapper>
								</unzip>
								<fail message="A native library for Linux or macOS is missing in ${lib}/native">
									<condition>
										<!-- For two processors each: RocksDB for glibc, musl and macOS, epoll, BoringSSL, and zstd for Linux and macOS. -->
										<resourcecount when="ne" count="14">
											<fileset dir="${lib}/native" includes="**/*.so,*.jnilib,*/*.dylib" />
										</resourcecount>
									</condition>
								</fail>
								<delete>
									<fileset dir="${lib}" includes="netty-transport-native-epoll-*.jar,netty-tcnative-boringssl-*.jar" />
								</delete>
								<jar destfile="${project.build.directory}/${rocksdb}" whenmanifestonly="fail">
									<zipfileset src="${lib}/${rocksdb}" includes="**/*.class" />
								</jar>
								<move file="${project.build.directory}/${rocksdb}" todir="${lib}" />
								<copy todir="${distribution}">
									<fileset dir="src/main/dist" />
								</copy>
								<copy file="${maven.multiModuleProjectDirectory}/LICENSE" todir="${distribution}" />
								<chmod file="${distribution}/bin/etcd" perm="755" />
								<tar destfile="${project.build.directory}/${project.build.finalName}.tar.gz" compression="gzip">
									<tarfileset dir="${distribution}" prefix="${project.build.finalName}" excludes="bin/**,lib/classes*" />
									<tarfileset dir="${distribution}" prefix="${project.build.finalName}" includes="bin/**" filemode="755" />
								</tar>
								<attachartifact file="${project.build.directory}/${project.build.finalName}.tar.gz" type="tar.gz" />
							</target>
						</configuration>
					</execution>
					<execution>
						<!-- The command works without it, too. -->
						<id>class-archive</id>
						<phase>package</phase>
						<goals>
							<goal>run</goal>
						</goals>
						<configuration>
							<skip>${class-archive.skip}</skip>
							<target>
								<exec executable="${distribution}/bin/etcd" osfamily="unix">
									<arg value="prepare" />
								</exec>
							</target>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-failsafe-plugin</artifactId>
				<configuration>
					<!-- Other tests issue certificates with them. Netty names them, so they would count as used. -->
					<classpathDependencyExcludes>
						<exclude>org.bouncycastle:*</exclude>
					</classpathDependencyExcludes>
				</configuration>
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

	<profiles>
		<profile>
			<id>release</id>
			<properties>
				<!-- In the bill of materials. -->
				<projectType>application</projectType>
			</properties>
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-antrun-plugin</artifactId>
						<executions>
							<execution>
								<id>bill-of-materials</id>
								<phase>prepare-package</phase>
								<goals>
									<goal>run</goal>
								</goals>
								<configuration>
									<target>
										<java sourcefile="${project.build.testSourceDirectory}/dev/kvserver/etcd/internal/RelocatedLibraries.java" classpathref="maven.compile.classpath" fork="true" failonerror="true">
											<arg file="../kv-server-raft/target/bom.json" />
											<arg file="../kv-console/target/bom.json" />
											<arg file="${project.build.directory}/bom.json" />
										</java>
										<copy file="${project.build.directory}/bom.json" todir="${distribution}" />
									</target>
								</configuration>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
	</profiles>
</project>
