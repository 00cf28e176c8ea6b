<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>3.5.16</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>carts</artifactId>
  <version>1.0</version>

  <properties>
    <java.version>21</java.version>
    <client>lettuce</client>
    <!-- With Spring Boot 4, use 4.7.0. -->
    <redisson.version>3.52.0</redisson.version>
    <vigil-repository>file:../../target/dist/maven</vigil-repository>
  </properties>

  <repositories>
    <repository>
      <id>vigil</id>
      <url>${vigil-repository}</url>
    </repository>
  </repositories>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>vigil-spring-boot-starter</artifactId>
      <version>0.8.0</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <!-- Lettuce is the default client. -->
  <profiles>
    <profile>
      <id>jedis</id>
      <properties>
        <client>jedis</client>
      </properties>
      <dependencies>
        <dependency>
          <groupId>redis.clients</groupId>
          <artifactId>jedis</artifactId>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>redisson</id>
      <dependencies>
        <dependency>
          <groupId>org.redisson</groupId>
          <artifactId>redisson-spring-boot-starter</artifactId>
          <version>${redisson.version}</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
