<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.fastdp</groupId>
    <artifactId>fastdp-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>nat-traversal</artifactId>
  <name>fastdp nat-traversal</name>

  <properties>
    <!-- The simulations take half as long with the optimising compiler. -->
    <test.compiler/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>netlink</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>netlink</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>peer-mesh</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>base</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>firewall</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>fastdp-controller</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>ipam</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>diagnostics</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>feature-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-model</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.fastdp.nat</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
