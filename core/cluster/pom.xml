<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>core-cluster</artifactId>
  <name>Vigil Core Cluster</name>
  <description>Redis Cluster</description>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core-replication</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core-engine</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
