<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pika</groupId>
    <artifactId>pika-parent</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>proxy</artifactId>
  <description>RESP, the command table, slot hashing, routing; the gateway grows from it.</description>

  <properties>
    <!-- No other module can be built while these tests run. -->
    <test.processes>2</test.processes>
  </properties>

  <dependencies>
    <dependency><groupId>io.pika</groupId><artifactId>pika-core</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-io_uring</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><classifier>linux-x86_64</classifier><scope>test</scope></dependency>
  </dependencies>

</project>
