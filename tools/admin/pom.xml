<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>admin</artifactId>
  <name>Vigil Admin</name>
  <description>What the tools share: a blocking client, discovery of a deployment, options, the doctor</description>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>transport</artifactId>
    </dependency>
  </dependencies>
</project>
