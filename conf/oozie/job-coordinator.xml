<!-- Starts capture.xml once a day. The day is the date of the nominal time in Oozie's time zone, which is usually UTC. -->
<coordinator-app xmlns="uri:oozie:coordinator:0.5" name="${name}" frequency="${coord:days(1)}" start="${start}" end="${end}" timezone="UTC">
  <controls>
    <concurrency>1</concurrency>
  </controls>
  <action>
    <workflow>
      <app-path>${folder}/capture.xml</app-path>
      <configuration>
        <property><name>day</name><value>${coord:formatTime(coord:nominalTime(), 'yyyy-MM-dd')}</value></property>
        <property><name>plannedTime</name><value>${coord:nominalTime()}</value></property>
      </configuration>
    </workflow>
  </action>
</coordinator-app>
