<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pika</groupId>
    <artifactId>node-parent</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>node-replication</artifactId>
  <description>Replicated tables and raft tables.</description>

  <dependencies>
    <dependency><groupId>io.pika</groupId><artifactId>node-server</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>node-wal-server</artifactId><version>${project.version}</version></dependency>

    <dependency><groupId>io.pika</groupId><artifactId>node-log</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>node-slot-store</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>node-engine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>node-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><classifier>linux-x86_64</classifier><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><classifier>linux-aarch_64</classifier><scope>test</scope></dependency>
  </dependencies>
</project>
