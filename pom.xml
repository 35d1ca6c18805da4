<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd" child.project.url.inherit.append.path="false">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>org.springframework.boot</groupId>
		<artifactId>spring-boot-starter-parent</artifactId>
		<version>4.2.1</version>
		<relativePath/>
	</parent>
	<groupId>dev.kvserver</groupId>
	<artifactId>kv-parent</artifactId>
	<version>0.4.0-SNAPSHOT</version>
	<packaging>pom</packaging>
	<name>KV Server</name>
	<description>An etcd-compatible key-value server for the JVM, embeddable in Spring Boot applications</description>
	<url>${release.url}</url>
	<licenses>
		<license>
			<name>Apache License, Version 2.0</name>
			<url>https://www.apache.org/licenses/LICENSE-2.0</url>
		</license>
	</licenses>
	<developers>
		<developer>
			<name>${release.developer}</name>
			<url>${release.url}</url>
		</developer>
	</developers>
	<scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
		<connection>scm:git:${release.scm}</connection>
		<url>${release.scm}</url>
	</scm>

	<modules>
		<module>proto</module>
		<module>kv-server-core</module>
		<module>kv-spring-boot-starter</module>
		<!-- The sample has Spring Boot's parent, so the properties that also apply to it are in .mvn/maven.config. -->
		<module>sample-app</module>
		<module>modules</module>
		<module>tests</module>
	</modules>

	<properties>
		<!-- Only the publisher knows these. See docs/contribute/releasing.md -->
		<release.url/>
		<release.scm/>
		<release.developer/>

		<java.version>25</java.version>
		<maven.deploy.skip>false</maven.deploy.skip>
		<!-- The usual build only runs tests without a tag. See docs/contribute/CONTRIBUTING.md -->
		<groups>none()</groups>
		<!-- The class archive of the command takes half a minute. -->
		<class-archive.skip>true</class-archive.skip>
		<!--
		"./mvnw spring-boot:run" compiles all modules, and only starts the sample. Maven would warn for each module that
		this goal is not marked as thread-safe, so .mvn/jvm.config turns that warning off.
		-->
		<spring-boot.run.skip>true</spring-boot.run.skip>
		<!-- Only the samples have an image. -->
		<spring-boot.build-image.skip>true</spring-boot.build-image.skip>

		<!-- gRPC, Netty and protobuf have the versions of Spring Boot. With others, a project without a BOM would get a mix. -->
		<archunit.version>1.5.1</archunit.version>
		<bucket4j.version>8.24.0</bucket4j.version>
		<bucket4j-lettuce.version>8.19.0</bucket4j-lettuce.version>
		<aws-jdbc-wrapper.version>4.4.0</aws-jdbc-wrapper.version>
		<aws-sdk.version>2.61.10</aws-sdk.version>
		<bcrypt.version>0.10.2</bcrypt.version>
		<blockhound.version>1.0.19.RELEASE</blockhound.version>
		<gateway.version>5.1.1</gateway.version>
		<disruptor.version>4.0.0</disruptor.version>
		<errorprone.version>2.54.0</errorprone.version>
		<!-- The last available version that is not newer than Spring Boot's gRPC, whose internals it uses. -->
		<grpc-servlet.version>1.81.0</grpc-servlet.version>
		<jacoco.version>0.8.16</jacoco.version>
		<jetcd.version>0.8.7</jetcd.version>
		<jmh.version>1.37</jmh.version>
		<jose4j.version>0.9.7</jose4j.version>
		<!-- Version 1.10 has a notice that restricts who may use it. -->
		<jqwik.version>1.9.3</jqwik.version>
		<!-- The libraries that SOFAJRaft brings keep the versions that it is tested with. They are relocated in our jar. -->
		<jraft.version>1.4.1</jraft.version>
		<net-devh.version>3.1.0.RELEASE</net-devh.version>
		<netbeans-profiler.version>RELEASE320</netbeans-profiler.version>
		<nullaway.version>0.14.4</nullaway.version>
		<opentelemetry-proto.version>1.11.0-alpha</opentelemetry-proto.version>
		<prometheus-scraper.version>0.23.0.Final</prometheus-scraper.version>
		<protobuf-maven-plugin.version>5.1.14</protobuf-maven-plugin.version>
		<rocksdb.version>11.14.0</rocksdb.version>
		<shedlock.version>7.13.0</shedlock.version>
		<!-- The last available versions of what only the tests use. They work with later versions of ShedLock's core. -->
		<shedlock-spring.version>7.12.0</shedlock-spring.version>
		<shedlock-test-support.version>6.6.1</shedlock-test-support.version>
		<spring-javaformat.version>0.0.48</spring-javaformat.version>
		<tink.version>1.24.0</tink.version>
		<zstd.version>1.6.0-3</zstd.version>

		<!-- Plugins that have a later release than the one that Spring Boot manages. -->
		<build-helper-maven-plugin.version>3.9.1</build-helper-maven-plugin.version>
		<maven-enforcer-plugin.version>3.8.0</maven-enforcer-plugin.version>
		<maven-failsafe-plugin.version>3.7.0</maven-failsafe-plugin.version>
		<maven-source-plugin.version>3.5.0</maven-source-plugin.version>
		<maven-surefire-plugin.version>3.7.0</maven-surefire-plugin.version>

		<!-- RocksDB, zstd and Netty load native libraries, and SOFAJRaft and Guava use Unsafe. -->
		<jvm.permissions>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.permissions>
		<!-- Test JVMs end before the second JIT compiler saves time. Huge pages, which only Linux has, speed up their start. -->
		<argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=256m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off</argLine>

		<!--
		With Error Prone's processor path, "processing" warns about annotations without a processor. "this-escape" flags each
		constructor of a non-final class that calls a method.
		-->
		<lint>-Xlint:all,-processing,-this-escape</lint>
		<!-- An option without effect, in place of Error Prone. -->
		<error-prone>-g</error-prone>
	</properties>

	<dependencyManagement>
		<dependencies>
			<!-- As in kv-bom. With an import of it, Maven could only read this POM together with its modules. -->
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
				<artifactId>kv-server-jdbc</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-client</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-backup</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-backup-s3</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-console</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-v2</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-test</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-boot-starter</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-boot-starter-client</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-boot-starter-jdbc</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-boot-starter-rocksdb</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-boot-starter-test</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-cache</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-cloud</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-config</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-spring-session</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-test-support</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>at.favre.lib</groupId>
				<artifactId>bcrypt</artifactId>
				<version>${bcrypt.version}</version>
			</dependency>
			<dependency>
				<groupId>org.bitbucket.b_c</groupId>
				<artifactId>jose4j</artifactId>
				<version>${jose4j.version}</version>
			</dependency>
			<dependency>
				<groupId>org.rocksdb</groupId>
				<artifactId>rocksdbjni</artifactId>
				<version>${rocksdb.version}</version>
			</dependency>
			<dependency>
				<groupId>com.github.luben</groupId>
				<artifactId>zstd-jni</artifactId>
				<version>${zstd.version}</version>
			</dependency>
			<dependency>
				<groupId>com.google.crypto.tink</groupId>
				<artifactId>tink</artifactId>
				<version>${tink.version}</version>
			</dependency>
			<dependency>
				<groupId>io.etcd</groupId>
				<artifactId>jetcd-core</artifactId>
				<version>${jetcd.version}</version>
			</dependency>
			<dependency>
				<groupId>io.projectreactor.tools</groupId>
				<artifactId>blockhound</artifactId>
				<version>${blockhound.version}</version>
			</dependency>
			<dependency>
				<groupId>com.bucket4j</groupId>
				<artifactId>bucket4j_jdk17-core</artifactId>
				<version>${bucket4j.version}</version>
			</dependency>
			<dependency>
				<groupId>com.bucket4j</groupId>
				<artifactId>bucket4j_jdk17-lettuce</artifactId>
				<version>${bucket4j-lettuce.version}</version>
			</dependency>
			<dependency>
				<groupId>net.javacrumbs.shedlock</groupId>
				<artifactId>shedlock-core</artifactId>
				<version>${shedlock.version}</version>
			</dependency>
			<dependency>
				<groupId>net.javacrumbs.shedlock</groupId>
				<artifactId>shedlock-spring</artifactId>
				<version>${shedlock-spring.version}</version>
			</dependency>
			<dependency>
				<groupId>net.javacrumbs.shedlock</groupId>
				<artifactId>shedlock-test-support</artifactId>
				<version>${shedlock-test-support.version}</version>
			</dependency>
			<dependency>
				<groupId>org.hawkular.agent</groupId>
				<artifactId>prometheus-scraper</artifactId>
				<version>${prometheus-scraper.version}</version>
			</dependency>
			<dependency>
				<groupId>net.jqwik</groupId>
				<artifactId>jqwik</artifactId>
				<version>${jqwik.version}</version>
			</dependency>
			<dependency>
				<groupId>com.tngtech.archunit</groupId>
				<artifactId>archunit</artifactId>
				<version>${archunit.version}</version>
			</dependency>
			<dependency>
				<groupId>org.netbeans.modules</groupId>
				<artifactId>org-netbeans-lib-profiler</artifactId>
				<version>${netbeans-profiler.version}</version>
			</dependency>
			<dependency>
				<groupId>org.openjdk.jmh</groupId>
				<artifactId>jmh-core</artifactId>
				<version>${jmh.version}</version>
			</dependency>
		</dependencies>
	</dependencyManagement>

	<build>
		<defaultGoal>verify</defaultGoal>
		<pluginManagement>
			<plugins>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-compiler-plugin</artifactId>
					<configuration>
						<release>${java.version}</release>
						<parameters>true</parameters>
						<showWarnings>true</showWarnings>
						<compilerArgs>
							<arg>${lint}</arg>
							<arg>-Werror</arg>
							<arg>-XDcompilePolicy=simple</arg>
							<!-- Texts joined by the JDK's method handles take 0.1 s more of each start. -->
							<arg>-XDstringConcat=inline</arg>
							<arg>--should-stop=ifError=FLOW</arg>
							<arg>${error-prone}</arg>
						</compilerArgs>
					</configuration>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-jar-plugin</artifactId>
					<configuration>
						<archive>
							<manifestEntries>
								<Automatic-Module-Name>dev.kvserver${module-name.suffix}</Automatic-Module-Name>
							</manifestEntries>
						</archive>
					</configuration>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-surefire-plugin</artifactId>
					<configuration>
						<argLine>${jvm.permissions} @{argLine}</argLine>
						<trimStackTrace>false</trimStackTrace>
						<environmentVariables>
							<!-- Tests expect texts such as "Address already in use", which Linux would translate. -->
							<LANGUAGE>C</LANGUAGE>
						</environmentVariables>
						<systemPropertyVariables>
							<!-- For FailureOutput of kv-test-support. -->
							<junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
							<junit.jupiter.extensions.autodetection.include>dev.kvserver.*</junit.jupiter.extensions.autodetection.include>
							<!-- Otherwise, encrypting the keys takes most of the time of TLS tests. -->
							<keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
							<!-- The rules only need the names of dependencies. -->
							<archunit.resolveMissingDependenciesFromClassPath>false</archunit.resolveMissingDependenciesFromClassPath>
							<!-- Tests block in CompletableFuture.runAsync, which has only one thread on two cores. -->
							<java.util.concurrent.ForkJoinPool.common.parallelism>16</java.util.concurrent.ForkJoinPool.common.parallelism>
						</systemPropertyVariables>
						<properties>
							<!-- A test that hangs must not hang the build. -->
							<configurationParameters>junit.jupiter.execution.timeout.default = 20 m</configurationParameters>
						</properties>
					</configuration>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-failsafe-plugin</artifactId>
					<configuration>
						<argLine>${jvm.permissions} @{argLine}</argLine>
					</configuration>
				</plugin>
				<plugin>
					<groupId>io.spring.javaformat</groupId>
					<artifactId>spring-javaformat-maven-plugin</artifactId>
					<version>${spring-javaformat.version}</version>
				</plugin>
			</plugins>
		</pluginManagement>
		<plugins>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-enforcer-plugin</artifactId>
				<executions>
					<execution>
						<id>toolchain</id>
						<goals>
							<goal>enforce</goal>
						</goals>
						<configuration>
							<rules>
								<requireJavaVersion>
									<version>[25,)</version>
									<message>KV Server needs JDK 25 or later, but this is JDK ${java.specification.version}. Set JAVA_HOME.</message>
								</requireJavaVersion>
								<requireMavenVersion>
									<version>[3.10,)</version>
									<message>KV Server needs Maven 3.10 or later. Build with ./mvnw.</message>
								</requireMavenVersion>
							</rules>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.codehaus.mojo</groupId>
				<artifactId>build-helper-maven-plugin</artifactId>
				<executions>
					<execution>
						<!-- The Java module of kv-server-core is dev.kvserver.server.core. -->
						<id>module-name</id>
						<goals>
							<goal>regex-property</goal>
						</goals>
						<configuration>
							<name>module-name.suffix</name>
							<value>${project.artifactId}</value>
							<regex>^(kv-)?|-</regex>
							<replacement>.</replacement>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-javadoc-plugin</artifactId>
				<configuration>
					<skip>${maven.deploy.skip}</skip>
					<!-- Besides internal packages, this leaves out the messages that only the log, snapshots and peers use. -->
					<excludePackageNames>*.databasepb,*.leasepb,*.membershippb,*.replicapb,*.walpb</excludePackageNames>
					<sourceFileExcludes>
						<exclude>**/internal/**</exclude>
						<exclude>**/etcdserverpb/*Internal*</exclude>
					</sourceFileExcludes>
					<!-- The generated classes would outnumber the others. They have their own jar. The sample is not API. -->
					<skippedModules>kv-proto,sample-app</skippedModules>
					<!-- The jars only have the names of modules, and no descriptors. -->
					<legacyMode>true</legacyMode>
					<detectOfflineLinks>false</detectOfflineLinks>
					<use>false</use>
					<doclint>all,-missing</doclint>
					<failOnWarnings>true</failOnWarnings>
					<quiet>true</quiet>
					<additionalJOptions>
						<option>-J-XX:TieredStopAtLevel=1</option>
						<option>-J-XX:+UseSerialGC</option>
					</additionalJOptions>
				</configuration>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-source-plugin</artifactId>
				<executions>
					<execution>
						<id>attach-sources</id>
						<goals>
							<goal>jar-no-fork</goal>
						</goals>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>io.spring.javaformat</groupId>
				<artifactId>spring-javaformat-maven-plugin</artifactId>
				<executions>
					<execution>
						<!-- Sources that are not formatted yet can be compiled and started. -->
						<phase>process-test-classes</phase>
						<goals>
							<goal>validate</goal>
						</goals>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>

	<profiles>
		<profile>
			<!-- Javadoc, bills of materials and signatures. "deploy" writes into a folder, see docs/contribute/releasing.md. -->
			<id>release</id>
			<properties>
				<altDeploymentRepository>folder::file:${maven.multiModuleProjectDirectory}/target/repository</altDeploymentRepository>
				<maven.install.skip>true</maven.install.skip>
			</properties>
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-enforcer-plugin</artifactId>
						<executions>
							<execution>
								<id>publisher</id>
								<goals>
									<goal>enforce</goal>
								</goals>
								<configuration>
									<rules>
										<requireProperty>
											<property>release.url</property>
											<regex>https://.+</regex>
											<regexMessage>A release needs -Drelease.url=https://..., the project's home page. See docs/contribute/releasing.md</regexMessage>
										</requireProperty>
										<requireProperty>
											<property>release.scm</property>
											<regex>https://.+</regex>
											<regexMessage>A release needs -Drelease.scm=https://..., the Git repository. See docs/contribute/releasing.md</regexMessage>
										</requireProperty>
										<requireProperty>
											<property>release.developer</property>
											<regex>\S.*</regex>
											<regexMessage>A release needs -Drelease.developer=NAME, who publishes it. See docs/contribute/releasing.md</regexMessage>
										</requireProperty>
									</rules>
								</configuration>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<!-- Maven itself would publish the POM with the placeholders of these parameters. -->
						<groupId>org.codehaus.mojo</groupId>
						<artifactId>flatten-maven-plugin</artifactId>
						<version>1.10.2</version>
						<executions>
							<execution>
								<id>publisher</id>
								<phase>process-resources</phase>
								<goals>
									<goal>flatten</goal>
								</goals>
								<configuration>
									<flattenMode>resolveCiFriendliesOnly</flattenMode>
									<outputDirectory>${project.build.directory}</outputDirectory>
									<updatePomFile>true</updatePomFile>
									<pomElements>
										<url>expand</url>
										<developers>expand</developers>
										<scm>expand</scm>
									</pomElements>
								</configuration>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-javadoc-plugin</artifactId>
						<executions>
							<execution>
								<id>attach-javadocs</id>
								<goals>
									<goal>jar</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-resources-plugin</artifactId>
						<executions>
							<execution>
								<!-- Maven Central also requires a Javadoc jar of a module without API. It only has this file. -->
								<id>license-of-javadoc</id>
								<phase>prepare-package</phase>
								<goals>
									<goal>copy-resources</goal>
								</goals>
								<configuration>
									<outputDirectory>${project.build.directory}/reports/apidocs</outputDirectory>
									<resources>
										<resource>
											<directory>${maven.multiModuleProjectDirectory}</directory>
											<includes>
												<include>LICENSE</include>
											</includes>
										</resource>
									</resources>
								</configuration>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<groupId>org.cyclonedx</groupId>
						<artifactId>cyclonedx-maven-plugin</artifactId>
						<executions>
							<execution>
								<!-- Spring Boot's execution, which is meant for applications. -->
								<id>default</id>
								<phase>none</phase>
							</execution>
							<execution>
								<id>bill-of-materials</id>
								<phase>generate-resources</phase>
								<goals>
									<goal>makeBom</goal>
								</goals>
								<configuration>
									<includeProvidedScope>false</includeProvidedScope>
									<outputFormat>json</outputFormat>
								</configuration>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<!-- Signs with the OpenPGP key in the variable MAVEN_GPG_KEY. -->
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-gpg-plugin</artifactId>
						<version>3.2.8</version>
						<configuration>
							<skip>${maven.deploy.skip}</skip>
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
		<profile>
			<!-- Its modules are in tests/pom.xml. With -pl, Maven would warn that the profile does not exist. -->
			<id>all-modules</id>
		</profile>
		<profile>
			<!-- Adds the tests that take long or run on real time, but need only a JDK. -->
			<id>integration</id>
			<properties>
				<groups>none() | integration | stress | faults</groups>
				<class-archive.skip>false</class-archive.skip>
			</properties>
		</profile>
		<profile>
			<!-- A test that is named with -Dtest runs whatever its tag is. -->
			<id>named-tests</id>
			<activation>
				<property>
					<name>test</name>
				</property>
			</activation>
			<properties>
				<groups/>
				<skipITs>true</skipITs>
			</properties>
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-antrun-plugin</artifactId>
						<executions>
							<execution>
								<id>named-tests-exist</id>
								<inherited>false</inherited>
								<phase>validate</phase>
								<goals>
									<goal>run</goal>
								</goals>
								<configuration>
									<target>
										<java sourcefile="${project.basedir}/tests/kv-lint/src/main/java/dev/kvserver/tidy/NamedTestsCheck.java" fork="true" resultproperty="named-tests.status" errorproperty="named-tests.error">
											<arg value="${test}"/>
											<arg value="${session.projects}"/>
										</java>
										<fail message="${named-tests.error}">
											<condition>
												<isfailure code="${named-tests.status}"/>
											</condition>
										</fail>
									</target>
								</configuration>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
		<profile>
			<!-- Error Prone with NullAway. It triples the time of the compiler. -->
			<id>error-prone</id>
			<properties>
				<!-- These checks only ask for another style, or flag what is deliberate here, such as comparing identities. -->
				<error-prone.off>-Xep:AvoidValueSetter:OFF -Xep:BoxingComparator:OFF -Xep:DistinctVarargsChecker:OFF -Xep:IfChainToSwitch:OFF -Xep:InlineFormatString:OFF -Xep:JUnitMethodInvoked:OFF -Xep:ListRemoveAmbiguous:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:NotJavadoc:OFF -Xep:ReferenceEquality:OFF -Xep:UnnamedVariable:OFF</error-prone.off>
				<error-prone>-Xplugin:ErrorProne ${error-prone.off} -XepExcludedPaths:.*/target/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.kvserver -XepOpt:NullAway:HandleTestAssertionLibraries=true</error-prone>
			</properties>
			<build>
				<pluginManagement>
					<plugins>
						<plugin>
							<groupId>org.apache.maven.plugins</groupId>
							<artifactId>maven-compiler-plugin</artifactId>
							<configuration>
								<annotationProcessorPaths>
									<path>
										<groupId>com.google.errorprone</groupId>
										<artifactId>error_prone_core</artifactId>
										<version>${errorprone.version}</version>
									</path>
									<path>
										<groupId>com.uber.nullaway</groupId>
										<artifactId>nullaway</artifactId>
										<version>${nullaway.version}</version>
									</path>
								</annotationProcessorPaths>
							</configuration>
						</plugin>
					</plugins>
				</pluginManagement>
			</build>
		</profile>
		<profile>
			<!-- On a build machine, the later stages of .ci/run start the command with its class archive. -->
			<id>ci</id>
			<activation>
				<property>
					<name>env.CI</name>
				</property>
			</activation>
			<properties>
				<class-archive.skip>false</class-archive.skip>
			</properties>
		</profile>
		<profile>
			<!-- Writes target/site/jacoco/index.html in each module. -->
			<id>coverage</id>
			<build>
				<plugins>
					<plugin>
						<groupId>org.jacoco</groupId>
						<artifactId>jacoco-maven-plugin</artifactId>
						<version>${jacoco.version}</version>
						<configuration>
							<includes>
								<include>dev/kvserver/**</include>
							</includes>
							<excludes>
								<exclude>dev/kvserver/proto/**</exclude>
								<exclude>dev/kvserver/shaded/**</exclude>
							</excludes>
						</configuration>
						<executions>
							<execution>
								<goals>
									<goal>prepare-agent</goal>
									<goal>report</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
		<profile>
			<!-- Builds for users: without the check of the format, and with the class archive. -->
			<id>without-tests</id>
			<activation>
				<property>
					<name>maven.test.skip</name>
				</property>
			</activation>
			<properties>
				<class-archive.skip>false</class-archive.skip>
				<spring-javaformat.validate.skip>true</spring-javaformat.validate.skip>
			</properties>
		</profile>
	</profiles>
</project>
