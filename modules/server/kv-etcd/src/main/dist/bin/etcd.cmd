@echo off
rem Starts the server on Windows. Takes etcd's flags and variables;
rem JAVA_HOME says which JDK to use, JAVA_OPTS adds options for the JVM.
setlocal DisableDelayedExpansion
set "KV_LIB=%~dp0..\lib"
set "KV_JAVA=java.exe"
if defined JAVA_HOME set "KV_JAVA=%JAVA_HOME%\bin\java.exe"
rem Older JDKs refuse this option.
"%KV_JAVA%" -XX:-UseCompactObjectHeaders -version >nul 2>&1 || (
	echo etcd: Java 25 or later is needed; set JAVA_HOME 1>&2
	exit /b 127
)
set "KV_OPTIONS=-Xms64m -XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError -Dio.netty.leakDetection.level=disabled"
set "KV_OPTIONS=%KV_OPTIONS% --sun-misc-unsafe-memory-access=allow"
rem The heap follows the data. The script for other systems, "etcd", explains these options.
set "KV_OPTIONS=%KV_OPTIONS% -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0"
set "KV_OPTIONS=%KV_OPTIONS% -XX:G1HeapRegionSize=1m -XX:MinHeapFreeRatio=30 -XX:MaxHeapFreeRatio=40"
set "KV_OPTIONS=%KV_OPTIONS% -XX:G1PeriodicGCInterval=25000 -XX:MaxGCPauseMillis=50"
set "KV_OPTIONS=%KV_OPTIONS% -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70"
"%KV_JAVA%" %KV_OPTIONS% "-Djava.library.path=%KV_LIB%\native" %JAVA_OPTS% -jar "%KV_LIB%\kv-etcd.jar" %*
exit /b %ERRORLEVEL%
