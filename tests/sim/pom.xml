<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>sim</artifactId>
  <description>The simulated environment and the world of faults that runs on it</description>

  <properties>
    <vigil.release>25</vigil.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core</artifactId>
    </dependency>
  </dependencies>
</project>
