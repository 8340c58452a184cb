<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.fastdp</groupId>
    <artifactId>fastdp-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>ipam</artifactId>
  <name>fastdp ipam</name>

  <dependencies>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>peer-mesh</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>netlink</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>base</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
      <testResource>
        <!-- What a node of the original leaves is in one place. -->
        <directory>${project.basedir}/../fastdp-controller/src/test/resources</directory>
        <includes>
          <include>weave/data.db</include>
        </includes>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.fastdp.ipam</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
