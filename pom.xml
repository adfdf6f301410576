<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.moldau</groupId>
  <artifactId>moldau</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Moldau</name>
  <description>An event-streaming broker that speaks the Apache Kafka protocol.</description>

  <modules>
    <module>wire</module>
    <module>log</module>
    <module>metadata-quorum</module>
    <module>broker</module>
    <module>ops/s3</module>
    <module>ops/server</module>
    <module>ops/cli</module>
    <module>ops/bench</module>
    <module>ops</module>
    <module>ops/release</module>
    <module>ops/system-tests</module>
    <module>docker</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-30T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- The java that build steps start: Maven's own, whichever is on the PATH. -->
    <moldau.java>${java.home}/bin/java</moldau.java>
    <!-- Flags every JVM of ours runs with; the launcher passes the same ones. -->
    <moldau.jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Djava.util.concurrent.ForkJoinPool.common.parallelism=4</moldau.jvm.flags>
    <moldau.test.flags/>
    <!-- Tests format numbers and compare generated pages, which must not depend on the machine's language. -->
    <moldau.test.locale>-Duser.language=en -Duser.country=US</moldau.test.locale>
    <!-- Test classes that run side by side, each in a JVM of its own, in the modules whose tests often wait. -->
    <moldau.test.forks>5</moldau.test.forks>
    <!-- The same for system tests. -->
    <moldau.test.forks.system>${moldau.test.forks}</moldau.test.forks.system>
    <!-- The same in the other modules, where each further JVM only loads and compiles the same classes again. -->
    <moldau.test.forks.busy>3</moldau.test.forks.busy>
    <!-- Which tests run: a constant of io.moldau.testing.Part, in lower case with hyphens. Empty selects every part. -->
    <moldau.part>verify</moldau.part>
    <!-- Set to true, tests that kill and restart nodes do so for longer. -->
    <moldau.long>false</moldau.long>
    <!-- JVMs of tests live too briefly for the optimising compiler, and the verifier takes a third of their start. Long forms have both. -->
    <moldau.test.jit>-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</moldau.test.jit>
    <!-- Without the optimising compiler, deriving the key of a key store takes longer than most TLS tests. -->
    <moldau.test.keys>-Dkeystore.pkcs12.keyPbeIterationCount=1 -Dkeystore.pkcs12.certPbeIterationCount=1 -Dkeystore.pkcs12.macIterationCount=1</moldau.test.keys>
    <!-- How many accesses the report of a leaked buffer shows. Each access then costs a stack trace. -->
    <moldau.test.leak.records>0</moldau.test.leak.records>
    <errorprone.java.flags/>
    <!-- Error Prone and NullAway take much of the compiler's time. CI=true adds the checks that fail a build, -Dmoldau.warnings=true all. -->
    <moldau.warnings>false</moldau.warnings>
    <errorprone.plugin>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-(test-)?sources/.* -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:HandleTestAssertionLibraries=true -Xep:MissingSummary:OFF -Xep:NotJavadoc:OFF -XepOpt:NullAway:OnlyNullMarked=true</errorprone.plugin>
    <errorprone.argument>-proc:none</errorprone.argument> <!-- a compiler argument cannot be empty -->
    <!-- The limit of every test and lifecycle method without a @Timeout of its own. -->
    <moldau.test.timeout>5m</moldau.test.timeout>
    <!-- Ends a JVM whose test ignores the interrupt of that limit, or is a dynamic test, which JUnit does not limit. -->
    <moldau.fork.timeout.seconds>2400</moldau.fork.timeout.seconds>
    <!-- What tests print goes to target/*-reports/*-output.txt. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>

    <kafka.version>4.4.0</kafka.version>
    <kafka.suite.version>4.3.1</kafka.suite.version> <!-- the last release that published all test jars that peer-suites runs -->
    <rabbitmq.client.version>5.39.0</rabbitmq.client.version> <!-- for the benchmark of work queues -->
    <netty.version>4.2.22.Final</netty.version>
    <ratis.version>3.3.1</ratis.version>
    <protobuf.version>4.37.1</protobuf.version>
    <protobuf.plugin.version>5.1.14</protobuf.plugin.version>
    <pcollections.version>6.0.0</pcollections.version>
    <re2j.version>1.9</re2j.version>
    <zstd.version>1.6.0-3</zstd.version>
    <lz4.version>1.17.1</lz4.version>
    <snappy.version>1.1.10.13</snappy.version>
    <slf4j.version>2.0.20</slf4j.version>
    <micrometer.version>1.18.1</micrometer.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <picocli.version>4.7.7</picocli.version>
    <jspecify.version>1.0.1</jspecify.version>
    <nimbus.version>11.0</nimbus.version>
    <aws.version>2.61.10</aws.version>
    <jackson.version>3.3.1</jackson.version>
    <javapoet.version>0.24.0</javapoet.version>
    <junit.version>5.14.5</junit.version> <!-- not 6: moldau-junit is compiled against it, and must work with both -->
    <junit4.version>4.13.2</junit4.version> <!-- one of Kafka's tests asserts by it -->
    <assertj.version>3.27.7</assertj.version>
    <mockito.version>5.25.0</mockito.version>
    <hamcrest.version>3.0</hamcrest.version>
    <archunit.version>1.5.1</archunit.version>
    <jol.version>0.17</jol.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <kubernetes.version>28.0.0</kubernetes.version> <!-- of the client whose classes hold the schema of Kubernetes -->
    <japicmp.version>1.1.0</japicmp.version>
    <!-- Of the projects in docker/tests/src/test/projects. -->
    <junit6.version>6.1.3</junit6.version>
    <spring.boot3.version>3.5.16</spring.boot3.version>
    <spring.boot4.version>4.2.1</spring.boot4.version>
    <gson.version>2.15.0</gson.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir.version>2.103.0</palantir.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>wire-generator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>wire-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>wire-protocol</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>log</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>metadata-quorum</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>metadata-quorum</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-server</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-cli</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-s3</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>ops</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-transaction-coordinator</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-share-coordinator</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId><version>${rabbitmq.client.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <!-- Without the SDK's default HTTP clients, one of which needs Netty 4.1. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>com.palantir.javapoet</groupId><artifactId>javapoet</artifactId><version>${javapoet.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.openjdk.jol</groupId><artifactId>jol-core</artifactId><version>${jol.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-junit-jupiter</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><version>${kubernetes.version}</version></dependency>
      <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId><version>3.9.1</version></plugin>
        <plugin><groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>1.15</version></plugin>
        <plugin><groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>${protobuf.plugin.version}</version></plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <release>${maven.compiler.release}</release>
            <parameters>true</parameters>
            <showWarnings>${moldau.warnings}</showWarnings>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <forkCount>${moldau.test.forks.busy}</forkCount>
            <argLine>${moldau.jvm.flags} -XX:+UseSerialGC ${moldau.test.jit} ${moldau.test.keys} ${moldau.test.locale} -XX:ReservedCodeCacheSize=160m -Xmx1g -Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.targetRecords=${moldau.test.leak.records} -Dio.netty.customResourceLeakDetector=io.moldau.testing.LeakRecorder -Djunit.jupiter.execution.timeout.default=${moldau.test.timeout} ${moldau.test.flags}</argLine>
            <systemPropertyVariables><moldau.part>${moldau.part}</moldau.part></systemPropertyVariables>
            <forkedProcessTimeoutInSeconds>${moldau.fork.timeout.seconds}</forkedProcessTimeoutInSeconds>
            <!-- The simulator and the Ratis clusters take longest, and so must not start last. -->
            <runOrder>reversealphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${moldau.jvm.flags} -XX:+UseSerialGC ${moldau.test.jit} ${moldau.test.keys} ${moldau.test.locale} -XX:ReservedCodeCacheSize=160m -Xmx1g -Djunit.jupiter.execution.timeout.default=${moldau.test.timeout} ${moldau.test.flags}</argLine>
            <systemPropertyVariables><moldau.part>${moldau.part}</moldau.part></systemPropertyVariables>
            <forkedProcessTimeoutInSeconds>${moldau.fork.timeout.seconds}</forkedProcessTimeoutInSeconds>
            <runOrder>alphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
          <executions>
            <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes><include>src/main/java/**/*.java</include><include>src/test/java/**/*.java</include></includes>
              <palantirJavaFormat><version>${palantir.version}</version></palantirJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>tools</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.10,)</version><message>Moldau needs Maven 3.10 or newer, and this is ${maven.version}. Get it from https://maven.apache.org/download.cgi.</message></requireMavenVersion>
                <requireJavaVersion><version>[25,)</version><message>Moldau needs JDK 25 or newer, and Maven runs on ${java.version}. Set JAVA_HOME to a JDK 25.</message></requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>static-checks</id>
      <activation><property><name>!moldau.quick</name></property></activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>${errorprone.argument}</arg>
                </compilerArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <id>ci</id>
      <activation><property><name>env.CI</name><value>true</value></property></activation>
      <properties><errorprone.argument>${errorprone.plugin} -XepDisableAllWarnings</errorprone.argument></properties>
    </profile>
    <profile>
      <id>warnings</id>
      <activation><property><name>moldau.warnings</name><value>true</value></property></activation>
      <properties><errorprone.argument>${errorprone.plugin}</errorprone.argument></properties>
    </profile>
    <!-- The launcher's build: no static checks, and no tests compiled. -->
    <profile>
      <id>quick</id>
      <activation><property><name>moldau.quick</name></property></activation>
      <properties><maven.test.skip>true</maven.test.skip></properties>
      <build>
        <pluginManagement>
          <plugins>
            <!-- Maven resolves the test jars even if it compiles no test, so they are made, empty. -->
            <plugin><artifactId>maven-jar-plugin</artifactId><configuration><skip>false</skip></configuration></plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- A test that is selected by name runs even if it is not one of mvn verify's. -->
    <profile>
      <id>named-test</id>
      <activation><property><name>test</name></property></activation>
      <properties><moldau.part/></properties>
    </profile>
    <profile>
      <id>named-system-test</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><moldau.part/></properties>
    </profile>
    <profile>
      <id>long-forms</id>
      <activation><property><name>moldau.long</name><value>true</value></property></activation>
      <properties>
        <moldau.test.jit>-XX:TieredStopAtLevel=4</moldau.test.jit>
        <moldau.part/>
        <moldau.test.forks>1</moldau.test.forks>
        <moldau.test.forks.busy>1</moldau.test.forks.busy>
        <moldau.test.keys/>
        <moldau.test.leak.records>4</moldau.test.leak.records>
        <moldau.test.timeout>3h</moldau.test.timeout>
        <moldau.fork.timeout.seconds>86400</moldau.fork.timeout.seconds>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
      </properties>
    </profile>
    <!-- Outside the ordinary build, which is not to download the tests of others. -->
    <profile>
      <id>peer-suites</id>
      <activation><property><name>moldau.long</name><value>true</value></property></activation>
      <modules><module>ops/peer-suites</module></modules>
    </profile>
  </profiles>
</project>
