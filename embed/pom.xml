<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
  </parent>
  <artifactId>embed</artifactId>
  <name>Vigil Embedded</name>
  <description>Servers, groups with Sentinels and clusters inside of another Java program</description>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>transport</artifactId>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
