@echo off
rem Starts the server on Windows. Takes etcd's flags and variables;
rem JAVA_HOME says which JDK to use, JAVA_OPTS adds options for the JVM.
setlocal DisableDelayedExpansion
set "KV_LIB=%~dp0..\lib"
set "KV_JAVA=java.exe"
if defined JAVA_HOME set "KV_JAVA=%JAVA_HOME%\bin\java.exe"
set "KV_OPTIONS=-Xms64m -XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError -Dio.netty.leakDetection.level=disabled"
"%KV_JAVA%" %KV_OPTIONS% "-Djava.library.path=%KV_LIB%\native" %JAVA_OPTS% -jar "%KV_LIB%\kv-etcd.jar" %*
exit /b %ERRORLEVEL%
