<?xml version="1.0" encoding="UTF-8"?>
<!-- Runs npm for pom.xml. Maven alone can neither look for a program nor skip a step whose result is current. -->
<project name="nats-console" xmlns:if="ant:if" xmlns:unless="ant:unless">
  <condition property="npm" value="npm.cmd" else="npm">
    <os family="windows"/>
  </condition>
  <presetdef name="npm">
    <exec executable="${npm}" failonerror="true" taskname="npm"/>
  </presetdef>

  <target name="find-node">
    <property environment="env"/>
    <condition property="node.installed">
      <or>
        <available file="node" filepath="${env.PATH}"/>
        <available file="node.exe" filepath="${env.PATH};${env.Path}"/>
      </or>
    </condition>
    <exec executable="node" failifexecutionfails="false" outputproperty="node.version" if:set="node.installed">
      <arg value="--version"/>
    </exec>
    <condition property="node.found">
      <matches string="${node.version}" pattern="^v(2[6-9]|[3-9]\d)\."/>
    </condition>
    <property name="obstacle" value="it needs Node.js 26 or later on the PATH" unless:set="node.found"/>
  </target>

  <target name="install" depends="find-node" unless="obstacle">
    <uptodate property="install.status" value="0" srcfile="package-lock.json" targetfile="node_modules/.package-lock.json"/>
    <npm failonerror="false" failifexecutionfails="false" resultproperty="install.status" unless:set="install.status">
      <arg line="ci --ignore-scripts --include=dev --no-audit --no-fund"/>
    </npm>
    <condition property="obstacle" value="`npm ci` failed in nats-console; it needs npm and its registry">
      <not>
        <equals arg1="${install.status}" arg2="0"/>
      </not>
    </condition>
  </target>

  <target name="bundle" depends="install" unless="obstacle">
    <uptodate property="bundle.current" targetfile="target/web/index.html">
      <srcresources>
        <fileset dir="." includes="*.html,*.json,*.ts,src/**,public/**"/>
        <!-- A deleted file changes only its directory. -->
        <dirset dir="src"/>
      </srcresources>
    </uptodate>
    <npm unless:set="bundle.current">
      <arg line="run build"/>
    </npm>
    <sync todir="target/classes/META-INF/nats-console">
      <fileset dir="target/web"/>
    </sync>
  </target>

  <target name="page" depends="bundle" if="obstacle">
    <fail message="The archive must have the console, but ${obstacle}." if:true="${console.required}"/>
    <echo level="warning" message="The console is not built: ${obstacle}."/>
  </target>

  <target name="test" depends="find-node">
    <condition property="tests.run">
      <and>
        <isset property="node.found"/>
        <available file="node_modules/.package-lock.json"/>
        <isfalse value="${maven.test.skip}"/>
        <!-- These select Java tests. -->
        <not>
          <or>
            <isset property="test"/>
            <isset property="groups"/>
            <isset property="surefire.includes"/>
          </or>
        </not>
      </and>
    </condition>
    <npm if:set="tests.run">
      <arg line="run check"/>
    </npm>
    <npm if:set="tests.run">
      <arg value="test"/>
    </npm>
  </target>
</project>
