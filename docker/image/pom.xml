<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>docker</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>moldau-image</artifactId>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>ops</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <!-- The tests of containers in the modules after this one need it; mvn verify runs none of them. -->
          <execution>
            <id>image</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${skipTests}</skip>
              <executable>sh</executable>
              <arguments>
                <argument>-c</argument>
                <argument>[ '${moldau.part}' = verify ] || ../build --in-maven</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
