<?xml version="1.0" encoding="UTF-8"?>
<!-- The jars that Judge.java needs, from Spring Boot 3. Boot 4.2 also loads a tab after a comma inside [] or {}. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>3.5.16</version>
    <relativePath/>
  </parent>
  <groupId>rollcall.test</groupId>
  <artifactId>syntax-judge</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-json</artifactId>
    </dependency>
    <dependency>
      <groupId>com.alibaba.cloud</groupId>
      <artifactId>spring-alibaba-nacos-config</artifactId>
      <version>2023.0.3.4</version>
    </dependency>
  </dependencies>
</project>
