<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>core</artifactId>
  <name>Vigil Core</name>
  <description>A whole node: it wires the other core modules together</description>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core-types</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core-search</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core-sentinel</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core-group</artifactId>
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
