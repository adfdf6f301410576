<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>docker</artifactId>
  <packaging>pom</packaging>
  <modules>
    <module>image</module>
    <module>junit</module>
    <module>junit-standalone</module>
    <module>testcontainers</module>
    <module>tests</module>
  </modules>
  <profiles>
    <!-- A machine that is a container itself: Testcontainers would look for the published ports elsewhere, and for an image of a
         registry to find out where, and after minutes skip every test. -->
    <profile>
      <id>inside-a-container</id>
      <activation><file><exists>/.dockerenv</exists></file></activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <environmentVariables>
                  <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
                  <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                </environmentVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
