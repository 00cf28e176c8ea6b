<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>core</artifactId>
  <name>Vigil Core</name>
  <description>The whole system as state machines, on the JDK and our own Lua alone</description>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>lua</artifactId>
    </dependency>
  </dependencies>
</project>
