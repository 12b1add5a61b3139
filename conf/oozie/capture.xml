<!-- Runs one job and captures its result. Later nodes can read it, and the message of a failed workflow is the cause. -->
<workflow-app xmlns="uri:oozie:workflow:1.0" name="weft-capture">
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
      <!-- A rerun of the workflow continues a run that has failed, and repeats one that has succeeded. -->
      <argument>--run-id=${wf:id()}-load</argument>
      <argument>--again=${wf:run()}</argument>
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
