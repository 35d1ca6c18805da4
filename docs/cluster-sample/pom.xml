<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>dev.kvserver</groupId>
		<artifactId>kv-parent</artifactId>
		<version>0.5.0-SNAPSHOT</version>
		<relativePath>../../pom.xml</relativePath>
	</parent>
	<artifactId>cluster-sample</artifactId>
	<name>KV Server cluster sample</name>
	<description>The sample with several instances, which share their store in a cluster or a database</description>

	<properties>
		<maven.deploy.skip>true</maven.deploy.skip>
		<maven.install.skip>true</maven.install.skip>
		<!-- Scripts and tests run the only jar in the target directory. -->
		<maven.source.skip>true</maven.source.skip>
		<spring-boot.run.jvmArguments>${jvm.permissions}</spring-boot.run.jvmArguments>
		<spring-boot.build-image.skip>false</spring-boot.build-image.skip>
		<!-- Machine code in an AOT cache would crash on a processor with fewer instructions (JDK-8388703). -->
		<training.options>${jvm.permissions} -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching</training.options>
	</properties>

	<dependencies>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>sample-app</artifactId>
			<version>${project.version}</version>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-backup-s3</artifactId>
			<scope>runtime</scope>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-server-raft</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-spring-boot-starter-jdbc</artifactId>
			<scope>runtime</scope>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-spring-config</artifactId>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-spring-session</artifactId>
		</dependency>
		<dependency>
			<groupId>io.micrometer</groupId>
			<artifactId>micrometer-registry-prometheus</artifactId>
			<scope>runtime</scope>
		</dependency>
		<dependency>
			<groupId>org.jspecify</groupId>
			<artifactId>jspecify</artifactId>
		</dependency>
		<dependency>
			<groupId>org.postgresql</groupId>
			<artifactId>postgresql</artifactId>
			<scope>runtime</scope>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-netty</artifactId>
		</dependency>
		<dependency>
			<groupId>org.springframework.boot</groupId>
			<artifactId>spring-boot-starter-grpc-client</artifactId>
		</dependency>
	</dependencies>

	<build>
		<plugins>
			<plugin>
				<groupId>io.github.ascopes</groupId>
				<artifactId>protobuf-maven-plugin</artifactId>
			</plugin>
			<plugin>
				<groupId>org.codehaus.mojo</groupId>
				<artifactId>build-helper-maven-plugin</artifactId>
				<executions>
					<execution>
						<!-- IDEs take source folders from this plugin, but not from the one for protobuf. -->
						<id>generated-sources</id>
						<goals>
							<goal>add-source</goal>
						</goals>
						<configuration>
							<sources>
								<source>${project.build.directory}/generated-sources/protobuf</source>
							</sources>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-jar-plugin</artifactId>
				<configuration>
					<!-- tests/system/kv-samples depends on the plain jar. -->
					<outputDirectory>${project.build.directory}/plain</outputDirectory>
					<archive>
						<manifestEntries>
							<!-- RocksDB and Netty load native libraries, about which the JDK would warn. -->
							<Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
						</manifestEntries>
					</archive>
				</configuration>
			</plugin>
			<plugin>
				<groupId>org.springframework.boot</groupId>
				<artifactId>spring-boot-maven-plugin</artifactId>
				<configuration>
					<!-- An image is built from the plain jar. -->
					<sourceDirectory>${project.build.directory}/plain</sourceDirectory>
					<image>
						<env>
							<BPE_DELIM_JAVA_TOOL_OPTIONS xml:space="preserve"> </BPE_DELIM_JAVA_TOOL_OPTIONS>
							<BPE_APPEND_JAVA_TOOL_OPTIONS>${jvm.permissions}</BPE_APPEND_JAVA_TOOL_OPTIONS>
							<BP_JVM_AOTCACHE_ENABLED>true</BP_JVM_AOTCACHE_ENABLED>
							<TRAINING_RUN_JAVA_TOOL_OPTIONS>${training.options}</TRAINING_RUN_JAVA_TOOL_OPTIONS>
						</env>
					</image>
				</configuration>
				<executions>
					<execution>
						<id>repackage</id>
						<configuration>
							<!-- The plain jar remains the module's artifact. -->
							<attach>false</attach>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-antrun-plugin</artifactId>
				<executions>
					<execution>
						<!-- Removes RocksDB's native libraries for rare platforms from the executable jar. -->
						<id>smaller-rocksdb</id>
						<phase>package</phase>
						<goals>
							<goal>run</goal>
						</goals>
						<configuration>
							<target>
								<property name="rocksdb" value="rocksdbjni-${rocksdb.version}.jar" />
								<zip destfile="${project.build.directory}/${rocksdb}" level="1" whenempty="fail">
									<zipfileset src="${org.rocksdb:rocksdbjni:jar}" excludes="*-linux32*,*-ppc64le*,*-riscv64*,*-s390x*" />
								</zip>
								<zip destfile="${project.build.directory}/${project.build.finalName}.jar" update="true" compress="false" keepcompression="true">
									<zipfileset file="${project.build.directory}/${rocksdb}" fullpath="BOOT-INF/lib/${rocksdb}" />
								</zip>
							</target>
						</configuration>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>

	<profiles>
		<profile>
			<!-- Prepares the context and an AOT cache at build time: cd target/app && java @start -->
			<id>aot</id>
			<activation>
				<property>
					<name>env.CI</name>
				</property>
			</activation>
			<build>
				<plugins>
					<plugin>
						<groupId>org.springframework.boot</groupId>
						<artifactId>spring-boot-maven-plugin</artifactId>
						<executions>
							<execution>
								<id>process-aot</id>
								<goals>
									<goal>process-aot</goal>
								</goals>
								<configuration>
									<jvmArguments>${jvm.permissions}</jvmArguments>
								</configuration>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-antrun-plugin</artifactId>
						<executions>
							<execution>
								<id>fast-start</id>
								<phase>package</phase>
								<goals>
									<goal>run</goal>
								</goals>
								<configuration>
									<target>
										<property name="app" value="${project.build.directory}/app" />
										<!-- Before 25.0.4, the JVM would run the old classes of an earlier cache (JDK-8377932). -->
										<delete dir="${app}" />
										<exec executable="java" dir="${project.build.directory}" failonerror="true">
											<arg line="-Djarmode=tools -jar ${project.build.finalName}.jar" />
											<arg line="extract --destination app" />
										</exec>
										<echo file="${app}/start">-Xmx512m -XX:TieredStopAtLevel=1 -Dspring.aot.enabled=true
${jvm.permissions}
-XX:+UseG1GC -Xms64m -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0 -XX:G1HeapRegionSize=1m
-XX:MinHeapFreeRatio=30 -XX:MaxHeapFreeRatio=40 -XX:G1PeriodicGCInterval=25000
-XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70 -XX:MaxGCPauseMillis=50
-XX:AOTCache=app.aot -jar ${project.build.finalName}.jar</echo>
										<exec executable="java" dir="${app}" failonerror="true">
											<arg line="-Xmx512m -XX:+UseG1GC -XX:TieredStopAtLevel=1 -XX:AOTCacheOutput=app.aot -Xlog:aot=error -Dspring.aot.enabled=true" />
											<arg line="${training.options} -Dspring.context.exit=onRefresh -jar ${project.build.finalName}.jar" />
											<arg line="--server.port=0" />
										</exec>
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
