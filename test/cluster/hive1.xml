<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>weft.test</groupId>
  <artifactId>hive-1</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <properties><hive.version>1.2.2</hive.version><hadoop.version>2.7.3</hadoop.version></properties>
  <dependencies>
    <dependency><groupId>org.apache.hive</groupId><artifactId>hive-service</artifactId><version>${hive.version}</version>
      <exclusions>
        <exclusion><groupId>org.apache.calcite</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.apache.hadoop</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.apache.curator</groupId><artifactId>apache-curator</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client</artifactId><version>${hadoop.version}</version></dependency>
  </dependencies>
</project>
