<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pika</groupId>
    <artifactId>pika-parent</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>testkit</artifactId>
  <description>Fakes, clusters of real processes, the redis-server oracle.</description>

  <dependencies>
    <dependency><groupId>io.pika</groupId><artifactId>pika-core</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>proxy</artifactId><version>${project.version}</version></dependency>
    <!-- Contract suites are written here and run by the modules that implement the contract. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><optional>true</optional></dependency>
  </dependencies>

</project>
