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
    <java.version>17</java.version>
    <client>lettuce</client>
    <client-type>${client}</client-type>
    <!-- With Spring Boot 4, use 4.7.0. -->
    <redisson.version>3.52.0</redisson.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.vigil</groupId>
      <artifactId>vigil-spring-boot-starter</artifactId>
      <version>0.11.0</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-web</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.session</groupId>
      <artifactId>spring-session-data-redis</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-devtools</artifactId>
      <optional>true</optional>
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
      <properties>
        <client>redisson</client>
        <client-type/>
      </properties>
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
