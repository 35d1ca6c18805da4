<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- CheckstyleTests applies these rules to all text files. The patterns are spelled so that they do not match this one. -->
<module name="Checker">
	<property name="tabWidth" value="4"/>

	<module name="LineLength">
		<property name="id" value="codeLineLength"/>
		<property name="fileExtensions" value="java, js, ts, css"/>
		<property name="max" value="120"/>
		<property name="ignorePattern" value="^$"/>
	</module>
	<!-- Tables cannot be wrapped. -->
	<module name="LineLength">
		<property name="id" value="proseLineLength"/>
		<property name="fileExtensions" value="md"/>
		<property name="max" value="120"/>
		<property name="ignorePattern" value="^\|"/>
	</module>
	<module name="JavadocPackage">
		<property name="id" value="packageInfo"/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="leftOverMark"/>
		<property name="format" value="\b(TO[D]O|FIX[M]E|XX[X])\b"/>
		<property name="message" value="Finish this, or remove the mark."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="machinePath"/>
		<property name="format" value="/(?&lt;![\w.$}]/)(work|tmp)/"/>
		<property name="message" value="This path only exists on one machine."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="registryHost"/>
		<property name="format" value="\b(repo1?\.maven(\.apache)?\.org|(proxy|sum)\.golang\.org|registry\.npmjs\.org|pypi\.org|(docker|quay|gcr|ghcr)\.io)\b"/>
		<property name="message" value="Leave the host of a registry to the settings of its client."/>
	</module>

	<!--
	There is no TreeWalker, since parsing the sources takes ten times as long as all these checks. The formatter makes
	patterns sufficient: a method consists of its first line, the lines that are indented further, and a brace.
	-->
	<module name="RegexpMultiline">
		<property name="id" value="methodLength"/>
		<property name="format" value="\n(\t++)(?![\w ]*record )[^=(\n]*+\(.*+\n(?>\1\t.*+\n|\n){69}"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="The next method has more than 70 lines."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="wallClock"/>
		<property name="format" value="System(\.|::)currentTimeMillis"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="Use a Clock."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="sleep"/>
		<property name="format" value="(Thread|TimeUnit\.[A-Z]+)(\.|::)sleep\b"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="Wait for a state, and not for a time."/>
	</module>
	<!-- A port that is returned from the block of its socket, or a random loopback address. -->
	<module name="RegexpMultiline">
		<property name="id" value="freePort"/>
		<property name="format" value="new ServerSocket\(.*\{\s*return .*getLocalPort|TestSocketUtils\.|&quot;127\.(&quot; \+|%d)"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="Listen on port 0, or reserve an address with Ports."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="random"/>
		<property name="format" value="new (java\.util\.)?Random\(|\bRandom::new"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="Use a SplittableRandom with a seed."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="standardStreams"/>
		<property name="format" value="System\.(out|err)\b"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="Use a logger."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="waitingInTests"/>
		<property name="format" value="LockSupport(\.|::)park|Awaitility(\.|::)"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="Use Waiting.await or Waiting.pause."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="spinningInTests"/>
		<property name="format" value="Thread(\.|::)(onSpinWait|yield)"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="Use Waiting.await or Waiting.pause."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="heapSize"/>
		<property name="format" value="maxMemory\b"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="Take the limit from MemoryPlan."/>
	</module>
	<module name="RegexpSingleline">
		<property name="id" value="heapShare"/>
		<property name="format" value="MemoryPlan(?&lt;!(inApplication|inOwnProcess)\(MemoryPlan)(\.|::)heapBytes"/>
		<property name="fileExtensions" value="java"/>
		<property name="message" value="Add the limit to MemoryPlan."/>
	</module>

	<!-- Samples cannot be wrapped. -->
	<module name="SuppressWithPlainTextCommentFilter">
		<property name="offCommentFormat" value="^```\w"/>
		<property name="onCommentFormat" value="^```$"/>
		<property name="idFormat" value="proseLineLength"/>
	</module>
	<!-- Tests can share that of the main sources, which TidyTests checks. -->
	<module name="SuppressionSingleFilter">
		<property name="id" value="packageInfo"/>
		<property name="files" value="[\\/]src[\\/]test[\\/]"/>
	</module>
	<module name="SuppressionSingleFilter">
		<property name="id" value="registryHost"/>
		<property name="files" value="maven-wrapper\.properties$"/>
	</module>
	<!-- Debian's package of the Docker engine is named like a registry. -->
	<module name="SuppressionSingleFilter">
		<property name="id" value="registryHost"/>
		<property name="files" value="[\\/]with-docker$"/>
	</module>
	<module name="SuppressionSingleFilter">
		<property name="id" value="sleep"/>
		<property name="files" value="[\\/]testing[\\/]Waiting\.java$"/>
	</module>
	<!-- Published code and the projects of consumers cannot depend on kv-test-support. -->
	<module name="SuppressionSingleFilter">
		<property name="id" value="freePort"/>
		<property name="files" value="[\\/](Ports|KvTestCluster|CdsTrainingRun|StartBenchmark)\.java$"/>
	</module>
	<!-- Load drivers print their result. The import of configuration runs before there is a log. -->
	<module name="SuppressionSingleFilter">
		<property name="id" value="standardStreams"/>
		<property name="files" value="kv-(benchmarks|comparison)[\\/]src[\\/]main[\\/]|[\\/](DefaultBootstrapServer|FailureOutput)\.java$"/>
	</module>
	<module name="SuppressionSingleFilter">
		<!-- A copy of the sample does not have kv-test-support. -->
		<property name="id" value="waitingInTests"/>
		<property name="files" value="[\\/]src[\\/]main[\\/]|[\\/]sample-app[\\/]src[\\/]"/>
	</module>
	<!-- These tests keep a processor busy on purpose, to cause races or to use up time. -->
	<module name="SuppressionSingleFilter">
		<property name="id" value="spinningInTests"/>
		<property name="files" value="[\\/]src[\\/]main[\\/]|[\\/](Http2ConnectionTests|LeaseRaceTests|ProposalQueueTests)\.java$"/>
	</module>
	<!-- HeapLimit is the plan of the client, which cannot use the server. JvmMetrics only reports the size. -->
	<module name="SuppressionSingleFilter">
		<property name="id" value="heapSize"/>
		<property name="files" value="[\\/]src[\\/]test[\\/]|[\\/](MemoryPlan|HeapLimit|JvmMetrics)\.java$"/>
	</module>
	<module name="SuppressionSingleFilter">
		<property name="id" value="heapShare"/>
		<property name="files" value="[\\/]src[\\/]test[\\/]|[\\/](MemberInspection|MemoryUse)\.java$"/>
	</module>
</module>
