<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>stress</artifactId>
  <description>The boundary between event loops, by jcstress</description>

  <properties>
    <vigil.release>25</vigil.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>transport</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jcstress</groupId>
      <artifactId>jcstress-core</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- The runner of each test is generated, and not to our rules. -->
          <proc>full</proc>
          <annotationProcessorPaths combine.self="override">
            <path>
              <groupId>org.openjdk.jcstress</groupId>
              <artifactId>jcstress-core</artifactId>
              <version>${jcstress.version}</version>
            </path>
          </annotationProcessorPaths>
          <compilerArgs combine.self="override" />
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
