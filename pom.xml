<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>org.springframework.boot</groupId>
		<artifactId>spring-boot-starter-parent</artifactId>
		<version>4.2.0</version>
		<relativePath/>
	</parent>
	<groupId>dev.kvserver</groupId>
	<artifactId>kv-parent</artifactId>
	<version>0.1.0-SNAPSHOT</version>
	<packaging>pom</packaging>
	<name>KV Server</name>
	<description>An etcd-compatible key-value server for the JVM, embeddable in Spring Boot applications</description>
	<licenses>
		<license>
			<name>Apache License, Version 2.0</name>
			<url>https://www.apache.org/licenses/LICENSE-2.0</url>
		</license>
	</licenses>

	<modules>
		<module>modules/kv-bom</module>
		<module>proto</module>
		<module>modules/kv-api</module>
		<module>tests/kv-test-support</module>
		<module>kv-server-core</module>
		<module>modules/kv-client</module>
		<module>modules/kv-server-raft</module>
		<module>modules/kv-etcd</module>
		<module>kv-spring-boot-starter</module>
		<module>modules/kv-spring-boot-starter-test</module>
		<module>modules/kv-spring-cloud</module>
		<module>tests/kv-coexistence</module>
		<module>tests/kv-own-jraft</module>
		<module>sample-app</module>
		<module>tests/kv-conformance</module>
		<module>tests/kv-benchmarks</module>
	</modules>

	<properties>
		<java.version>17</java.version>
		<maven.deploy.skip>false</maven.deploy.skip>
		<!-- Tests that only pass the second time are reported as flakes. Four of them fail the module. -->
		<surefire.rerunFailingTestsCount>1</surefire.rerunFailingTestsCount>
		<surefire.failOnFlakeCount>4</surefire.failOnFlakeCount>

		<archunit.version>1.4.1</archunit.version>
		<bcrypt.version>0.10.2</bcrypt.version>
		<disruptor.version>4.0.0</disruptor.version>
		<errorprone.version>2.42.0</errorprone.version>
		<jetcd.version>0.8.7</jetcd.version>
		<jmh.version>1.37</jmh.version>
		<jqwik.version>1.9.3</jqwik.version>
		<jraft.version>1.4.1</jraft.version>
		<net-devh.version>3.1.0.RELEASE</net-devh.version>
		<nullaway.version>0.14.3</nullaway.version>
		<prometheus-scraper.version>0.23.0.Final</prometheus-scraper.version>
		<rocksdb.version>11.8.1</rocksdb.version>
		<shedlock.version>7.10.1</shedlock.version>
		<!-- The last published version. It works with later versions of ShedLock. -->
		<shedlock-test-support.version>6.6.1</shedlock-test-support.version>
		<spring-javaformat.version>0.0.48</spring-javaformat.version>

		<!-- Test JVMs end before the second JIT compiler saves time. -->
		<argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>

		<!-- "processing" is left out: with Error Prone's processor path, javac warns about annotations without a processor. -->
		<lint>-Xlint:all,-processing</lint>
		<error-prone>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.kvserver -XepOpt:NullAway:HandleTestAssertionLibraries=true</error-prone>
		<!-- Replaces Error Prone for tests, unless the profile "check-tests" is active. -->
		<error-prone.tests>-g</error-prone.tests>
	</properties>

	<dependencyManagement>
		<dependencies>
			<dependency>
				<groupId>dev.kvserver</groupId>
				<artifactId>kv-bom</artifactId>
				<version>${project.version}</version>
				<type>pom</type>
				<scope>import</scope>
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
				<groupId>org.rocksdb</groupId>
				<artifactId>rocksdbjni</artifactId>
				<version>${rocksdb.version}</version>
			</dependency>
			<dependency>
				<groupId>io.etcd</groupId>
				<artifactId>jetcd-core</artifactId>
				<version>${jetcd.version}</version>
			</dependency>
			<dependency>
				<groupId>net.javacrumbs.shedlock</groupId>
				<artifactId>shedlock-core</artifactId>
				<version>${shedlock.version}</version>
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
				<groupId>org.openjdk.jmh</groupId>
				<artifactId>jmh-core</artifactId>
				<version>${jmh.version}</version>
			</dependency>
		</dependencies>
	</dependencyManagement>

	<build>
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
					<executions>
						<execution>
							<id>default-testCompile</id>
							<configuration>
								<compilerArgs combine.self="override">
									<arg>${lint}</arg>
									<arg>-Werror</arg>
									<arg>-XDcompilePolicy=simple</arg>
									<arg>-XDstringConcat=inline</arg>
									<arg>--should-stop=ifError=FLOW</arg>
									<arg>${error-prone.tests}</arg>
								</compilerArgs>
							</configuration>
						</execution>
					</executions>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-surefire-plugin</artifactId>
					<configuration>
						<trimStackTrace>false</trimStackTrace>
						<systemPropertyVariables>
							<!-- Otherwise, encrypting the keys takes most of the time of TLS tests. -->
							<keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
							<!-- The rules only need the names of dependencies. -->
							<archunit.resolveMissingDependenciesFromClassPath>false</archunit.resolveMissingDependenciesFromClassPath>
						</systemPropertyVariables>
						<properties>
							<!-- A test that hangs must not hang the build. -->
							<configurationParameters>junit.jupiter.execution.timeout.default = 20 m</configurationParameters>
						</properties>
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
									<version>[17,)</version>
								</requireJavaVersion>
								<requireMavenVersion>
									<version>[3.9.6,)</version>
									<message>Build with ./mvnw: the protobuf plugin needs Maven 3.9.6 or newer.</message>
								</requireMavenVersion>
							</rules>
						</configuration>
					</execution>
				</executions>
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
						<phase>validate</phase>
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
			<!-- Javadoc jars, which public repositories require. -->
			<id>release</id>
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-javadoc-plugin</artifactId>
						<configuration>
							<skip>${maven.deploy.skip}</skip>
							<doclint>all,-missing</doclint>
							<failOnWarnings>true</failOnWarnings>
							<quiet>true</quiet>
						</configuration>
						<executions>
							<execution>
								<id>attach-javadocs</id>
								<goals>
									<goal>jar</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
		<profile>
			<!-- Also runs the tests of the starter with the oldest supported Spring Boot. -->
			<id>oldest-boot</id>
			<modules>
				<module>tests/kv-oldest-boot</module>
				<module>tests/kv-oldest-cloud</module>
			</modules>
		</profile>
		<profile>
			<!-- Error Prone and NullAway check the tests, too, which doubles the time to compile them. -->
			<id>check-tests</id>
			<properties>
				<error-prone.tests>${error-prone}</error-prone.tests>
			</properties>
		</profile>
		<profile>
			<!-- Builds the sample application faster, without Error Prone and the check of the format. -->
			<id>without-tests</id>
			<activation>
				<property>
					<name>maven.test.skip</name>
				</property>
			</activation>
			<properties>
				<error-prone>-g</error-prone>
				<spring-javaformat.validate.skip>true</spring-javaformat.validate.skip>
			</properties>
		</profile>
		<profile>
			<!-- A lint that JDK 17 does not know and that flags every non-final constructor calling a method. -->
			<id>newer-jdk</id>
			<activation>
				<jdk>[21,)</jdk>
			</activation>
			<properties>
				<lint>-Xlint:all,-processing,-this-escape</lint>
			</properties>
		</profile>
	</profiles>
</project>
