<?xml version="1.0" encoding="UTF-8"?>
<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://www.liquibase.org/xml/ns/dbchangelog http://www.liquibase.org/xml/ns/dbchangelog/dbchangelog-latest.xsd"
    logicalFilePath="nats-outbox">
  <!-- With Spring Boot, the starter sets the parameters. The qualifier is a schema and a dot. -->
  <property name="nats.outbox.table-prefix" value="nats_"/>
  <property name="nats.outbox.qualifier" value=""/>
  <changeSet id="schema" author="nats" runAlways="true" runOnChange="true">
    <preConditions onFail="CONTINUE">
      <changeLogPropertyDefined property="nats.outbox.create-schema"/>
    </preConditions>
    <sql>${nats.outbox.create-schema}</sql>
  </changeSet>
  <changeSet id="postgresql" author="nats" dbms="postgresql" runOnChange="true">
    <sqlFile path="postgresql/R__nats_outbox.sql" relativeToChangelogFile="true" stripComments="true"/>
    <modifySql>
      <regExpReplace replace="\bnats_" with="${nats.outbox.table-prefix}"/>
      <regExpReplace replace="(TABLE IF NOT EXISTS| ON) " with="$1 ${nats.outbox.qualifier}"/>
    </modifySql>
  </changeSet>
  <changeSet id="h2" author="nats" dbms="h2" runOnChange="true">
    <sqlFile path="h2/R__nats_outbox.sql" relativeToChangelogFile="true" stripComments="true"/>
    <modifySql>
      <regExpReplace replace="\bnats_" with="${nats.outbox.table-prefix}"/>
      <regExpReplace replace="(TABLE IF NOT EXISTS| ON) " with="$1 ${nats.outbox.qualifier}"/>
    </modifySql>
  </changeSet>
  <changeSet id="mysql" author="nats" dbms="mysql,mariadb" runOnChange="true">
    <sqlFile path="mysql/R__nats_outbox.sql" relativeToChangelogFile="true" stripComments="true"/>
    <modifySql>
      <regExpReplace replace="\bnats_" with="${nats.outbox.table-prefix}"/>
      <regExpReplace replace="(TABLE IF NOT EXISTS| ON) " with="$1 ${nats.outbox.qualifier}"/>
    </modifySql>
  </changeSet>
</databaseChangeLog>
