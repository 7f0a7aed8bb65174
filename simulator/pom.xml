<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.gantry</groupId>
        <artifactId>gantry</artifactId>
        <version>0.5.0</version>
    </parent>

    <artifactId>simulator</artifactId>
    <name>Gantry simulator</name>

    <properties>
        <!-- The tests compute for minutes, in virtual time. -->
        <test.jit>-XX:+TieredCompilation</test.jit>
        <test.gc>-XX:+UseParallelGC</test.gc>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.gantry</groupId>
            <artifactId>common</artifactId>
        </dependency>
        <dependency>
            <groupId>io.gantry</groupId>
            <artifactId>control-plane</artifactId>
        </dependency>
        <dependency>
            <groupId>io.gantry</groupId>
            <artifactId>worker</artifactId>
        </dependency>
        <dependency>
            <groupId>org.apache.commons</groupId>
            <artifactId>commons-compress</artifactId>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
