<?xml version="1.0" encoding="UTF-8"?>
<!-- A project with kafka-clients and no parent. OtherProjectsIT fills in the versions and the README's dependencies. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>plain</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>@kafka.version@</version></dependency>
    <!-- MOLDAU -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>@VERSION@</version><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-junit-jupiter</artifactId><version>@testcontainers.version@</version><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>@assertj.version@</version><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>@maven-resources-plugin@</version></plugin>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>@maven-compiler-plugin@</version></plugin>
      <plugin><artifactId>maven-surefire-plugin</artifactId><version>@maven-surefire-plugin@</version></plugin>
    </plugins>
  </build>
</project>
