<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>ops</artifactId>
  <packaging>jar</packaging>
  <description>The distribution in target/dist. Its jar holds only a manifest and the commit; the code is in the sub-modules.</description>
  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-server</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-cli</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-bench</artifactId></dependency>
    <!-- For lib/s3. -->
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-s3</artifactId></dependency>
    <!-- For lib/tools. -->
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>provided</scope></dependency>
  </dependencies>
  <build>
    <!-- Not the usual folders: a checkout that was built at an older commit has stale classes there. -->
    <outputDirectory>${project.build.directory}/no-classes</outputDirectory>
    <testOutputDirectory>${project.build.directory}/no-test-classes</testOutputDirectory>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.moldau.ops.Main</mainClass>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
            <!-- The class path of a node is this jar. The commands are in lib/tools, which it does not name. -->
            <manifestEntries><Class-Path>moldau-server-${project.version}.jar</Class-Path></manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/main/assembly/distribution.xml</descriptor></descriptors>
              <finalName>dist</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>commit</id>
            <phase>generate-resources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/src/main/assembly/commit</executable>
              <outputFile>${project.build.outputDirectory}/META-INF/moldau-commit</outputFile>
            </configuration>
          </execution>
          <!-- A training run of a node: what it loads is kept in a cache that makes every later start faster. -->
          <execution>
            <id>make-cache</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/bin/moldau</executable>
              <arguments><argument>make-cache</argument></arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
