<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.pika</groupId>
  <artifactId>pika-parent</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>Pika Serverless</name>
  <description>A distributed, disk-based database that speaks the Redis protocol, rented out by the table.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>pika-core</module>
    <module>proxy</module>
    <module>pika-node</module>
    <module>dashboard-web</module>
    <module>pika-manager</module>
    <module>admin-cli</module>
    <module>testkit</module>
    <module>tests</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <pika.jdk>[25,26)</pika.jdk>
    <pika.root>${maven.multiModuleProjectDirectory}</pika.root>

    <!-- The pass over all files skips the warnings. build-config/javac-plugin makes them errors outside the baseline. -->
    <errorprone.warnings>-XepDisableAllWarnings</errorprone.warnings>
    <errorprone.strict>-Xplugin:ErrorProneWarnings</errorprone.strict>
    <!-- Null checking and unused imports are errors (Spotless would parse with Maven's own JDK, which knows no record patterns); the rest of Error Prone keeps its own levels. -->
    <errorprone.args>${errorprone.warnings} -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR -Xep:RemoveUnusedImports:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:HandleTestAssertionLibraries=true</errorprone.args>
    <test.processes>1</test.processes>
    <!-- Most tests end before the optimizing compiler pays off. Simulations with many seeds and full-size suites turn it on. -->
    <test.compilers>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m</test.compilers>
    <!-- ./pika test names a directory in memory. -->
    <test.tmpdir>${java.io.tmpdir}</test.tmpdir>
    <test.jvm.args>${test.compilers} -Xms256m -Xmx1g -XX:+UseSerialGC -XX:-UsePerfData "-Djava.io.tmpdir=${test.tmpdir}" -Dpika.hash.seed=1 -Dpika.test.password.iterations=1000 -Dio.netty.jfr.enabled=false --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm.args>

    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <awaitility.version>4.4.1</awaitility.version>
    <aws.version>2.61.10</aws.version>
    <caffeine.version>3.3.1</caffeine.version>
    <lucene.version>10.6.1</lucene.version>
    <re2j.version>1.9</re2j.version>
    <errorprone.version>2.54.0</errorprone.version>
    <fabric8.version>8.0.0</fabric8.version>
    <!-- One for all: programs name their libraries in their jars, and share the files. -->
    <guava.version>33.8.0-jre</guava.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <grpc.version>1.86.0</grpc.version>
    <jackson.version>3.3.1</jackson.version>
    <jackson2.version>2.23.1</jackson2.version>
    <javalin.version>7.3.0</javalin.version>
    <japicmp.version>1.1.0</japicmp.version>
    <jedis.version>8.0.2</jedis.version>
    <!-- 1.10 prints unrelated text into every test log. -->
    <jqwik.version>1.9.3</jqwik.version>
    <jetcd.version>0.8.7</jetcd.version>
    <jmh.version>1.37</jmh.version>
    <jline.version>4.7.1</jline.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <spring-session.version>4.2.0</spring-session.version>
    <spring.version>7.1.1</spring.version>
    <logback.version>1.6.10</logback.version>
    <micrometer.version>1.18.1</micrometer.version>
    <netty.version>4.2.22.Final</netty.version>
    <nimbus.version>11.39.1</nimbus.version>
    <nullaway.version>0.14.4</nullaway.version>
    <picocli.version>4.7.7</picocli.version>
    <playwright.version>1.66.1</playwright.version>
    <!-- 4.34 removes methods that pika-core's public message classes inherit; see ReleasedApiIT. -->
    <protobuf.version>4.33.6</protobuf.version>
    <!-- protoc 4 would change the superclass of pika-core's public message classes. Runtime 4 also runs the code of 3.25. -->
    <protoc.version>3.25.9</protoc.version>
    <tink.version>1.24.0</tink.version>
    <zstd.version>1.6.0-3</zstd.version>
    <ratis.version>3.3.1</ratis.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <swagger-ui.version>5.36.0</swagger-ui.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson2.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId><version>${tink.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <!-- Without the asynchronous client, which needs Netty 4.1. -->
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sso</artifactId><version>${aws.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>ssooidc</artifactId><version>${aws.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><version>${aws.version}</version></dependency>
      <!-- Without Vert.x, and with only the models that the client itself loads: every CLI command opens every jar. -->
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><version>${fabric8.version}</version>
        <exclusions>
          <exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client-api</artifactId><version>${fabric8.version}</version>
        <exclusions>
          <exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId><version>${fabric8.version}</version>
        <exclusions>
          <exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-autoscaling</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-batch</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-certificates</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-core</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-extensions</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>zjsonpatch</artifactId><version>${fabric8.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>io.javalin</groupId><artifactId>javalin</artifactId><version>${javalin.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>org.webjars</groupId><artifactId>swagger-ui</artifactId><version>${swagger-ui.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal-ffm</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <!-- Without its browsers and its Node.js, which are 200 MB: the tests use those of the machine. -->
      <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><version>${playwright.version}</version>
        <exclusions><exclusion><groupId>com.microsoft.playwright</groupId><artifactId>driver-bundle</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Only the comparison, without the libraries of its reports and its command line. -->
      <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version>
        <exclusions>
          <exclusion><groupId>jakarta.xml.bind</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.glassfish.jaxb</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>${jedis.version}</version></dependency>
      <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>${lettuce.version}</version></dependency>
      <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><version>${spring-session.version}</version></dependency>
      <dependency><groupId>org.springframework</groupId><artifactId>spring-web</artifactId><version>${spring.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <configuration><archive><manifestEntries><Implementation-Version>${project.version}</Implementation-Version></manifestEntries></archive></configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration><rules><requireMavenVersion><version>[3.10,)</version></requireMavenVersion></rules></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <goals><goal>select-jdk-toolchain</goal></goals>
            <configuration><version>${pika.jdk}</version></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:deprecation,unchecked,rawtypes,fallthrough,try,cast,divzero,empty,finally</arg>
            <!-- javac runs inside Maven, with the options of .mvn/jvm.config. The -J options apply only if Maven runs on another JDK. -->
            <arg>-J-XX:TieredStopAtLevel=1</arg>
            <arg>-J-XX:+UseSerialGC</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <argLine>${test.jvm.args}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <forkCount>${test.processes}</forkCount>
          <!-- A test that waits for a timeout must not depend on how many threads another module's tests run. -->
          <environmentVariables><PIKA_TEST_MAX_TIMEOUT_EXTENSION_MS>30000</PIKA_TEST_MAX_TIMEOUT_EXTENSION_MS></environmentVariables>
          <!-- The longest of the node come first: package server. -->
          <runOrder>reversealphabetical</runOrder>
          <systemPropertyVariables>
            <logback.configurationFile>${pika.root}/build-config/logback-unit-tests.xml</logback.configurationFile>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes><include>src/*/java/**/*.java</include></includes>
            <eclipse><file>${pika.root}/build-config/eclipse-format.xml</file></eclipse>
            <trimTrailingWhitespace/>
            <endWithNewline/>
          </java>
          <lineEndings>UNIX</lineEndings>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- ./pika test MODULE builds the module's dependencies, but runs only the tests of the modules that it has marked. -->
      <id>not-selected</id>
      <activation>
        <property><name>pika.selected</name></property>
        <file><missing>${basedir}/target/selected</missing></file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration><skipTests>true</skipTests></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Every change is checked with it; `-Dquick` leaves the checks out while a change is being written. -->
      <id>checked</id>
      <activation><property><name>!quick</name></property></activation>
      <modules><module>build-config/javac-plugin</module></modules>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>-Xplugin:ErrorProne ${errorprone.args}</arg>
                <arg>${errorprone.strict}</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                <path><groupId>io.pika</groupId><artifactId>javac-plugin</artifactId><version>${project.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions><execution><phase>validate</phase><goals><goal>check</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
