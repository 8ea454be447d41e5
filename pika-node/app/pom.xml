<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pika</groupId>
    <artifactId>node-parent</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>pika-node</artifactId>
  <description>The node process, which wires all roles, and backups.</description>

  <dependencies>
    <dependency><groupId>io.pika</groupId><artifactId>node-replication</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>node-compute</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>node-storage-server</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><classifier>linux-aarch_64</classifier></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>

    <dependency><groupId>io.pika</groupId><artifactId>node-log</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>node-storage-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>node-slot-store</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The jar names its libraries, so that a process looks through those alone. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifest><addClasspath>true</addClasspath><mainClass>io.pika.node.NodeMain</mainClass></manifest></archive></configuration>
      </plugin>
    </plugins>
  </build>
</project>
