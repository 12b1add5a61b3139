<!-- Runs one job. The action fails if the run fails, and Oozie lists weft's application as its child. -->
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
      <exec>weft</exec>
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
      <file>${folder}/weft#weft</file>
      <file>${folder}/job.json#job.json</file>
    </shell>
    <ok to="end"/>
    <error to="failed"/>
  </action>

  <kill name="failed">
    <message>${wf:errorMessage('load')}. For the cause see: yarn logs -applicationId ${wf:actionExternalId('load')} -log_files stderr</message>
  </kill>
  <end name="end"/>
</workflow-app>
