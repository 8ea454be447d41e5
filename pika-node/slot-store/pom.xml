<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pika</groupId>
    <artifactId>node-parent</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>node-slot-store</artifactId>
  <description>The slots of a node, on RocksDB or on storage servers.</description>

  <dependencies>
    <dependency><groupId>io.pika</groupId><artifactId>node-api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.pika</groupId><artifactId>proxy</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>

    <dependency><groupId>io.pika</groupId><artifactId>node-log</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>test-helpers</id><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
