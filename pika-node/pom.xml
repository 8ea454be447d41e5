<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pika</groupId>
    <artifactId>pika-parent</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>node-parent</artifactId>
  <packaging>pom</packaging>
  <description>The modules of a node. Each uses only modules that are listed before it; ARCHITECTURE.md has the graph.</description>

  <modules>
    <module>log</module>
    <module>lua</module>
    <module>api</module>
    <module>wal-server</module>
    <module>storage-server</module>
    <module>slot-store</module>
    <module>json</module>
    <module>bloom</module>
    <module>engine</module>
    <module>search</module>
    <module>coordinator</module>
    <module>server</module>
    <module>replication</module>
    <module>compute</module>
    <module>app</module>
  </modules>

  <properties>
    <!-- The modules wait for each other, so each one needs both cores. -->
    <test.processes>2</test.processes>
  </properties>

  <dependencies>
    <dependency><groupId>io.pika</groupId><artifactId>testkit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <executions>
            <execution>
              <!-- Maven resolves test dependencies even when it skips tests, so the jar must exist, if only empty. -->
              <id>test-helpers</id>
              <configuration><skip>false</skip></configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
