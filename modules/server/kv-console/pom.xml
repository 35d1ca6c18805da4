<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<parent>
		<groupId>dev.kvserver</groupId>
		<artifactId>kv-parent</artifactId>
		<version>0.5.0-SNAPSHOT</version>
		<relativePath>../../../pom.xml</relativePath>
	</parent>
	<artifactId>kv-console</artifactId>
	<name>KV Server console</name>
	<description>A console in the browser, which the server offers on its client port</description>

	<dependencies>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-server-core</artifactId>
		</dependency>
		<dependency>
			<groupId>org.jspecify</groupId>
			<artifactId>jspecify</artifactId>
		</dependency>
		<!--
			JavaScript libraries. The files that the page needs become a part of the jar. Applications do not get the
			libraries themselves, which Spring MVC would serve. Their own dependencies are ranges, so all are listed here.
			These are the latest versions in Maven Central, which can lag behind npm.
		-->
		<dependency>
			<groupId>org.mvnpm</groupId>
			<artifactId>lit</artifactId>
			<version>3.3.3</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm</groupId>
			<artifactId>lit-html</artifactId>
			<version>3.3.3</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm</groupId>
			<artifactId>lit-element</artifactId>
			<version>4.2.2</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.lit</groupId>
			<artifactId>reactive-element</artifactId>
			<version>2.1.2</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.codemirror</groupId>
			<artifactId>commands</artifactId>
			<version>6.10.3</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.codemirror</groupId>
			<artifactId>lang-json</artifactId>
			<version>6.0.2</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.codemirror</groupId>
			<artifactId>lang-yaml</artifactId>
			<version>6.1.3</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.codemirror</groupId>
			<artifactId>language</artifactId>
			<version>6.12.3</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.codemirror</groupId>
			<artifactId>state</artifactId>
			<version>6.6.0</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.codemirror</groupId>
			<artifactId>view</artifactId>
			<version>6.41.0</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.lezer</groupId>
			<artifactId>common</artifactId>
			<version>1.5.1</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.lezer</groupId>
			<artifactId>highlight</artifactId>
			<version>1.2.3</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.lezer</groupId>
			<artifactId>json</artifactId>
			<version>1.0.3</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.lezer</groupId>
			<artifactId>lr</artifactId>
			<version>1.4.8</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.lezer</groupId>
			<artifactId>yaml</artifactId>
			<version>1.0.4</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm.at.marijn</groupId>
			<artifactId>find-cluster-break</artifactId>
			<version>1.0.2</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm</groupId>
			<artifactId>crelt</artifactId>
			<version>1.0.6</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm</groupId>
			<artifactId>style-mod</artifactId>
			<version>4.1.3</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm</groupId>
			<artifactId>w3c-keyname</artifactId>
			<version>2.2.8</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm</groupId>
			<artifactId>diff</artifactId>
			<!-- The later versions in Maven Central lack the fix of CVE-2026-24001. -->
			<version>4.0.4</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.mvnpm</groupId>
			<artifactId>yaml</artifactId>
			<version>2.9.0</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>org.webjars.npm</groupId>
			<artifactId>uplot</artifactId>
			<version>1.6.30</version>
			<optional>true</optional>
			<exclusions>
				<exclusion>
					<groupId>*</groupId>
					<artifactId>*</artifactId>
				</exclusion>
			</exclusions>
		</dependency>
		<dependency>
			<groupId>ch.qos.logback</groupId>
			<artifactId>logback-classic</artifactId>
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
			<groupId>io.grpc</groupId>
			<artifactId>grpc-netty</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>dev.kvserver</groupId>
			<artifactId>kv-test-support</artifactId>
			<scope>test</scope>
		</dependency>
		<dependency>
			<groupId>org.rocksdb</groupId>
			<artifactId>rocksdbjni</artifactId>
			<scope>test</scope>
		</dependency>
	</dependencies>

	<build>
		<resources>
			<resource>
				<directory>src/main/resources</directory>
			</resource>
			<resource>
				<!-- As resources, the libraries return after an IDE has emptied the directory of the classes. -->
				<directory>${project.build.directory}/libraries</directory>
			</resource>
		</resources>
		<plugins>
			<plugin>
				<groupId>org.codehaus.mojo</groupId>
				<artifactId>build-helper-maven-plugin</artifactId>
				<executions>
					<execution>
						<!-- A test jar would be missing in builds that compile no tests. -->
						<id>test-fixtures</id>
						<goals>
							<goal>add-test-source</goal>
						</goals>
						<configuration>
							<sources>
								<source>../../../kv-server-core/src/test/fixtures/java</source>
							</sources>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-antrun-plugin</artifactId>
				<executions>
					<execution>
						<!-- Each library gets a folder with its name in npm, to which importmap.json refers. -->
						<id>javascript-libraries</id>
						<phase>generate-resources</phase>
						<goals>
							<goal>run</goal>
						</goals>
						<configuration>
							<target>
								<property name="lib" value="${project.build.directory}/libraries/dev/kvserver/console/web/lib" />
								<macrodef name="library">
									<attribute name="jar" />
									<attribute name="name" />
									<attribute name="files" />
									<!-- The number of files, including the license. -->
									<attribute name="count" default="2" />
									<sequential>
										<copy todir="${lib}/@{name}">
											<zipfileset src="${@{jar}:jar}" />
											<chainedmapper>
												<regexpmapper from="^META-INF/resources/.*?/\d+\.\d+\.\d+/(LICENSE|@{files})$" to="\1" handledirsep="true" />
												<firstmatchmapper>
													<globmapper from="LICENSE" to="LICENSE.txt" />
													<regexpmapper from="^(?:browser/dist/|dist/|lib/|src/)?(.*)" to="\1" handledirsep="true" />
												</firstmatchmapper>
											</chainedmapper>
										</copy>
										<fail message="Expected @{count} files of the library @{name}: LICENSE and @{files}">
											<condition>
												<resourcecount when="ne" count="@{count}">
													<fileset dir="${lib}/@{name}" erroronmissingdir="false" />
												</resourcecount>
											</condition>
										</fail>
									</sequential>
								</macrodef>
								<delete dir="${lib}" />
								<library jar="org.mvnpm:lit" name="lit" count="6" files="index.js|directives/keyed.js|directives/live.js|directives/repeat.js|directives/style-map.js" />
								<library jar="org.mvnpm:lit-html" name="lit-html" count="9" files="lit-html.js|is-server.js|directive.js|directive-helpers.js|directives/keyed.js|directives/live.js|directives/repeat.js|directives/style-map.js" />
								<library jar="org.mvnpm:lit-element" name="lit-element" files="lit-element.js" />
								<library jar="org.mvnpm.at.lit:reactive-element" name="@lit/reactive-element" count="3" files="reactive-element.js|css-tag.js" />
								<library jar="org.mvnpm.at.codemirror:commands" name="@codemirror/commands" files="dist/index.js" />
								<library jar="org.mvnpm.at.codemirror:lang-json" name="@codemirror/lang-json" files="dist/index.js" />
								<library jar="org.mvnpm.at.codemirror:lang-yaml" name="@codemirror/lang-yaml" files="dist/index.js" />
								<library jar="org.mvnpm.at.codemirror:language" name="@codemirror/language" files="dist/index.js" />
								<library jar="org.mvnpm.at.codemirror:state" name="@codemirror/state" files="dist/index.js" />
								<library jar="org.mvnpm.at.codemirror:view" name="@codemirror/view" files="dist/index.js" />
								<library jar="org.mvnpm.at.lezer:common" name="@lezer/common" files="dist/index.js" />
								<library jar="org.mvnpm.at.lezer:highlight" name="@lezer/highlight" files="dist/index.js" />
								<library jar="org.mvnpm.at.lezer:json" name="@lezer/json" files="dist/index.js" />
								<library jar="org.mvnpm.at.lezer:lr" name="@lezer/lr" files="dist/index.js" />
								<library jar="org.mvnpm.at.lezer:yaml" name="@lezer/yaml" files="dist/index.js" />
								<library jar="org.mvnpm.at.marijn:find-cluster-break" name="@marijn/find-cluster-break" files="src/index.js" />
								<library jar="org.mvnpm:crelt" name="crelt" files="index.js" />
								<library jar="org.mvnpm:style-mod" name="style-mod" files="src/style-mod.js" />
								<library jar="org.mvnpm:w3c-keyname" name="w3c-keyname" files="index.js" />
								<library jar="org.mvnpm:diff" name="diff" files="lib/index.es6.js" />
								<library jar="org.mvnpm:yaml" name="yaml" count="74" files="browser/dist/.*\.js" />
								<library jar="org.webjars.npm:uplot" name="uplot" count="3" files="dist/uPlot.esm.js|dist/uPlot.min.css" />
							</target>
						</configuration>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-source-plugin</artifactId>
				<configuration>
					<excludes>
						<exclude>dev/kvserver/console/web/lib/**</exclude>
					</excludes>
				</configuration>
			</plugin>
			<plugin>
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-enforcer-plugin</artifactId>
				<executions>
					<execution>
						<id>console-stays-plain</id>
						<goals>
							<goal>enforce</goal>
						</goals>
						<configuration>
							<rules>
								<bannedDependencies>
									<excludes>
										<exclude>org.springframework*:*</exclude>
									</excludes>
									<message>The command serves the console without Spring.</message>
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
			<build>
				<plugins>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-antrun-plugin</artifactId>
						<executions>
							<execution>
								<!-- The optional dependencies are those in the jar. Scanners must not skip them. -->
								<id>relocated-libraries</id>
								<phase>package</phase>
								<goals>
									<goal>run</goal>
								</goals>
								<configuration>
									<target>
										<replace file="${project.build.directory}/bom.json" encoding="UTF-8" token='"optional"' value='"required"' failOnNoReplacements="true" />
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
