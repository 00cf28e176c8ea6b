<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>core-group</artifactId>
  <name>Vigil Core Group</name>
  <description>Self-managed groups, forwarding, the proxy and shards</description>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core-cluster</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
