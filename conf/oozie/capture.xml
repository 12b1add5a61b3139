<!-- Runs one job and captures its result. Later nodes can read it, and the message of a failed workflow is the cause. -->
<workflow-app xmlns="uri:oozie:workflow:1.0" name="${name}-${day}">
  <parameters>
    <property><name>plannedTime</name><value>now</value></property>
  </parameters>

  <start to="load"/>

  <action name="load">
    <shell xmlns="uri:oozie:shell-action:1.0">
      <resource-manager>${resourceManager}</resource-manager>
      <name-node>${nameNode}</name-node>
      <configuration>
        <property><name>oozie.action.shell.setup.hadoop.conf.dir</name><value>true</value></property>
        <property><name>mapreduce.job.hdfs-servers</name><value>${fileSystems}</value></property>
        <property><name>oozie.launcher.mapreduce.job.hdfs-servers</name><value>${fileSystems}</value></property>
      </configuration>
      <exec>capture.sh</exec>
      <argument>submit</argument>
      <argument>job.json</argument>
      <argument>-Dclean.auto=true</argument>
      <argument>--param=day=${day}</argument>
      <!-- Each rerun of a day has the same run id. The key of "again" changes in a rerun, and stays in a retry. -->
      <argument>--run-id=${name}-${day}</argument>
      <argument>--again=${wf:id()}.${wf:run()}</argument>
      <argument>--logical-date=${day}</argument>
      <argument>--planned-time=${plannedTime}</argument>
      <argument>--accept-changed</argument>
      <env-var>RETRY_SECONDS=${wf:conf('retrySeconds')}</env-var>
      <file>${folder}/weft#weft</file>
      <file>${folder}/job.json#job.json</file>
      <file>${folder}/capture.sh#capture.sh</file>
      <capture-output/>
    </shell>
    <ok to="result"/>
    <error to="launcher-failed"/>
  </action>

  <decision name="result">
    <switch>
      <case to="end">${wf:actionData('load')['exit_code'] eq '0'}</case>
      <!-- A newer load has taken the place of this one. -->
      <case to="end">${wf:actionData('load')['retry'] eq 'not_needed'}</case>
      <default to="failed"/>
    </switch>
  </decision>

  <kill name="failed">
    <message>weft ended with exit code ${wf:actionData('load')['exit_code']}: ${wf:actionData('load')['cause']}
${wf:actionData('load')['failed_table_cause']}
${wf:actionData('load')['hint']}</message>
  </kill>
  <kill name="launcher-failed">
    <message>${wf:errorMessage('load')}</message>
  </kill>
  <end name="end"/>
</workflow-app>
