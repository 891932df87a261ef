<?xml version="1.0" encoding="UTF-8"?>
<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://www.liquibase.org/xml/ns/dbchangelog http://www.liquibase.org/xml/ns/dbchangelog/dbchangelog-latest.xsd"
    logicalFilePath="nats-outbox">
  <changeSet id="postgresql" author="nats" dbms="postgresql" runOnChange="true">
    <sqlFile path="postgresql/R__nats_outbox.sql" relativeToChangelogFile="true" stripComments="true"/>
  </changeSet>
  <changeSet id="h2" author="nats" dbms="h2" runOnChange="true">
    <sqlFile path="h2/R__nats_outbox.sql" relativeToChangelogFile="true" stripComments="true"/>
  </changeSet>
  <changeSet id="mysql" author="nats" dbms="mysql,mariadb" runOnChange="true">
    <sqlFile path="mysql/R__nats_outbox.sql" relativeToChangelogFile="true" stripComments="true"/>
  </changeSet>
</databaseChangeLog>
