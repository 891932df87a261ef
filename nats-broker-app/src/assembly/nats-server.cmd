@echo off
rem Starts the broker on Windows with nats-server's flags. Ctrl-C stops it.
rem
rem   JAVA_HOME               the Java to run with, version 25 or later; without it, the java on the PATH
rem   NATS_SERVER_JAVA_OPTS   more options for the JVM, for instance -Xmx2g
setlocal DisableDelayedExpansion

set "NATS_SERVER_LIB=%~dp0..\lib"
if not exist "%NATS_SERVER_LIB%\nats-broker-app-thin.jar" goto no_application
if "%~1"=="--make-cache" goto no_cache

if defined JAVA_HOME goto java_home
rem The shim of a version manager may be a batch file.
set "NATS_SERVER_JAVA="
for %%J in (java.exe java.cmd java.bat) do if not defined NATS_SERVER_JAVA set "NATS_SERVER_JAVA=%%~$PATH:J"
if not defined NATS_SERVER_JAVA goto no_java
goto run

:java_home
set "NATS_SERVER_JAVA=%JAVA_HOME:"=%\bin\java.exe"
if not exist "%NATS_SERVER_JAVA%" goto no_java

:run
rem Those options of the launcher for Linux and macOS that every Java from 25 on takes. The JVM chooses the collector.
set "NATS_SERVER_DEFAULTS=-XX:MaxRAMPercentage=40 -XX:MinRAMPercentage=40 -Xms24m -XX:-UsePerfData"
set "NATS_SERVER_DEFAULTS=%NATS_SERVER_DEFAULTS% -XX:MaxGCPauseMillis=20 -XX:+ExplicitGCInvokesConcurrent -XX:MinHeapFreeRatio=30 -XX:MaxHeapFreeRatio=50"
set "NATS_SERVER_DEFAULTS=%NATS_SERVER_DEFAULTS% -Dio.netty.leakDetection.level=disabled -Djdk.reflect.useNativeAccessorOnly=true"
set "NATS_SERVER_DEFAULTS=%NATS_SERVER_DEFAULTS% -Dio.netty.jfr.enabled=false --sun-misc-unsafe-memory-access=allow"
"%NATS_SERVER_JAVA%" %NATS_SERVER_DEFAULTS% "-XX:CompileCommandFile=%NATS_SERVER_LIB%\compiler-hints" %NATS_SERVER_JAVA_OPTS% -jar "%NATS_SERVER_LIB%\nats-broker-app-thin.jar" %*
exit /b %ERRORLEVEL%

:no_application
>&2 echo nats-server: "%NATS_SERVER_LIB%\nats-broker-app-thin.jar" is missing: this file only works in the folder bin of the unpacked archive
exit /b 1

:no_cache
>&2 echo nats-server: there is no start cache on Windows: start the server without --make-cache
exit /b 1

:no_java
>&2 echo nats-server: no Java found in JAVA_HOME or, without that, on the PATH: install Java 25 or later, and set JAVA_HOME to it
exit /b 1
