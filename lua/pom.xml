<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
  </parent>
  <artifactId>lua</artifactId>
  <name>Vigil Lua</name>
  <description>A Lua 5.1 engine that can be interrupted and bounded; needs nothing but the JDK</description>
</project>
