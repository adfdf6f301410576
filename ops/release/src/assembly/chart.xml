<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>chart</id>
  <formats><format>tgz</format></formats>
  <baseDirectory>moldau</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}/../../docker/helm/moldau</directory><outputDirectory>.</outputDirectory>
      <excludes><exclude>alerts.yml</exclude></excludes>
    </fileSet>
  </fileSets>
  <files>
    <!-- In the checkout the chart has a symbolic link to it. -->
    <file><source>${project.basedir}/../dashboards/alerts.yml</source></file>
  </files>
</assembly>
