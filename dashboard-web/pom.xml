<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pika</groupId>
    <artifactId>pika-parent</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>dashboard-web</artifactId>
  <description>The web console: files that the manager serves from the class path folder console.</description>

  <properties>
    <!-- Those of surefire, which has nothing to do here. -->
    <maven.test.skip>false</maven.test.skip>
    <maven.test.failure.ignore>false</maven.test.failure.ignore>
    <test/>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <configuration>
          <executable>bash</executable>
          <workingDirectory>${project.basedir}</workingDirectory>
        </configuration>
        <executions>
          <execution>
            <id>console</id>
            <phase>generate-resources</phase>
            <goals><goal>exec</goal></goals>
            <configuration><arguments><argument>build.sh</argument><argument>build</argument></arguments></configuration>
          </execution>
          <execution>
            <id>test-console</id>
            <phase>test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <arguments><argument>build.sh</argument><argument>test</argument></arguments>
              <environmentVariables>
                <ONLY_TEST>${test}</ONLY_TEST>
                <IGNORE_FAILURES>${maven.test.failure.ignore}</IGNORE_FAILURES>
              </environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
