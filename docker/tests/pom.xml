<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>docker</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>docker-tests</artifactId>
  <packaging>jar</packaging>
  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>ops</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-image</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <!-- Only for the order: containers do not run beside the system tests, whose processes would starve them, and whose browser
         aborts its requests when a network interface appears. -->
    <dependency><groupId>io.moldau</groupId><artifactId>system-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>wire-protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-junit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-testcontainers</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- Tested as files, so they stay off the class path. -->
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-junit-standalone</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-release</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <!-- Kubernetes' schema as classes that check; of what else these classes bring nothing is called. -->
    <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>2</forkCount>
          <systemPropertyVariables>
            <moldau.version>${project.version}</moldau.version>
            <moldau.maven.home>${maven.home}</moldau.maven.home>
            <moldau.maven.repository>${settings.localRepository}</moldau.maven.repository>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
