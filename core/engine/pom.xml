<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vigil</groupId>
    <artifactId>vigil</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>core-engine</artifactId>
  <name>Vigil Core Engine</name>
  <description>The keyspace, sessions, command dispatch, scripts and persistence</description>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>core-base</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>lua</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- The manual clock, disk and client, for the tests of the modules above. Maven asks for it even if it skips them. -->
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <skip>false</skip>
              <excludes>
                <exclude>**/*Test.class</exclude>
                <exclude>**/*Test$*.class</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
