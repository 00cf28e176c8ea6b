<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
  </parent>
  <artifactId>transport</artifactId>
  <name>Vigil Transport</name>
  <description>The real environment: event loops, sockets, files, clock, background work</description>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core</artifactId>
    </dependency>
    <dependency>
      <!-- For private keys that the JDK cannot read. Optional, so that embed requires no library. -->
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>
</project>
