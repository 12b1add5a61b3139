<!-- Syncs a source into the partitions of one day in Hive, without a job file. The message of a failed workflow is the cause. -->
<workflow-app xmlns="uri:oozie:workflow:1.0" name="${name}-${day}">
  <parameters>
    <property><name>plannedTime</name><value>now</value></property>
  </parameters>

  <credentials>
    <credential name="metastore" type="hcat">
      <property><name>hcat.metastore.uri</name><value>${metastore}</value></property>
      <property><name>hcat.metastore.principal</name><value>${metastorePrincipal}</value></property>
    </credential>
  </credentials>

  <start to="sync"/>

  <action name="sync" cred="metastore">
    <shell xmlns="uri:oozie:shell-action:1.0">
      <resource-manager>${resourceManager}</resource-manager>
      <name-node>${nameNode}</name-node>
      <configuration>
        <property><name>oozie.action.shell.setup.hadoop.conf.dir</name><value>true</value></property>
        <property><name>mapreduce.job.hdfs-servers</name><value>${fileSystems}</value></property>
        <property><name>oozie.launcher.mapreduce.job.hdfs-servers</name><value>${fileSystems}</value></property>
      </configuration>
      <exec>sync.sh</exec>
      <!-- Only the rerun of one workflow sets the property decision. -->
      <argument>flags=${wf:conf('flags')} ${wf:conf('decision')}</argument>
      <argument>${source}</argument>
      <argument>${target}</argument>
      <argument>--partition=dt=${day}</argument>
      <argument>--reader=password=file:source.password</argument>
      <!-- Each rerun of a day has the same run id. The key of "again" changes in a rerun, and stays in a retry. -->
      <argument>--run-id=${name}-${day}</argument>
      <argument>--again=${wf:id()}.${wf:run()}</argument>
      <argument>--logical-date=${day}</argument>
      <argument>--planned-time=${plannedTime}</argument>
      <argument>--accept-changed</argument>
      <env-var>HIVE_CONF_DIR=.</env-var>
      <env-var>RETRY_SECONDS=${retrySeconds}</env-var>
      <file>${folder}/weft#weft</file>
      <file>${folder}/sync.sh#sync.sh</file>
      <file>${folder}/hive-site.xml#hive-site.xml</file>
      <file>${folder}/source.password#source.password</file>
      <capture-output/>
    </shell>
    <ok to="result"/>
    <error to="launcher-failed"/>
  </action>

  <decision name="result">
    <switch>
      <case to="end">${wf:actionData('sync')['exit_code'] eq '0'}</case>
      <!-- A newer load has taken the place of this one. -->
      <case to="end">${wf:actionData('sync')['retry'] eq 'not_needed'}</case>
      <default to="failed"/>
    </switch>
  </decision>

  <kill name="failed">
    <message>weft ended with exit code ${wf:actionData('sync')['exit_code']}: ${wf:actionData('sync')['cause']}
${wf:actionData('sync')['failed_table_cause']}
${wf:actionData('sync')['hint']}</message>
  </kill>
  <kill name="launcher-failed">
    <message>${wf:errorMessage('sync')}</message>
  </kill>
  <end name="end"/>
</workflow-app>
