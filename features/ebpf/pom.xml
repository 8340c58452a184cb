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
  <artifactId>ebpf</artifactId>
  <name>fastdp ebpf</name>

  <dependencies>
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>netlink</artifactId>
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
    <dependency>
      <groupId>io.fastdp</groupId>
      <artifactId>netlink</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>compile-c</id>
            <phase>process-classes</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>clang</executable>
              <!-- One object serves x86-64 and arm64, so the kernel headers of either will do. -->
              <commandlineArgs>-target bpfel -mcpu=v3 -std=gnu11 -O2 -fno-strict-aliasing -Wall -Wextra -Werror
                -idirafter /usr/include/x86_64-linux-gnu -idirafter /usr/include/aarch64-linux-gnu
                -c src/main/c/cache.c -o "${project.build.directory}/cache.o"</commandlineArgs>
            </configuration>
          </execution>
          <execution>
            <!-- An unchanged object keeps its time. Otherwise each build would recompile all modules that depend on this one. -->
            <id>copy-if-changed</id>
            <phase>process-classes</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>sh</executable>
              <arguments>
                <argument>-c</argument>
                <argument>cmp -s "$0" "$1" || cp "$0" "$1"</argument>
                <argument>${project.build.directory}/cache.o</argument>
                <argument>${project.build.outputDirectory}/io/fastdp/ebpf/cache.o</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.fastdp.ebpf</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
