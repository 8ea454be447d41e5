<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pika</groupId>
    <artifactId>node-parent</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>node-api</artifactId>
  <description>What compute nodes share with WAL and storage servers: clients, formats, encryption and fair queues.</description>

  <dependencies>
    <dependency><groupId>io.pika</groupId><artifactId>node-log</artifactId><version>${project.version}</version></dependency>
  </dependencies>
</project>
