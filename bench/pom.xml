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

    <artifactId>bench</artifactId>
    <name>Gantry benchmarks</name>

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
            <groupId>com.github.docker-java</groupId>
            <artifactId>docker-java-core</artifactId>
        </dependency>
        <dependency>
            <groupId>com.github.docker-java</groupId>
            <artifactId>docker-java-transport-zerodep</artifactId>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
    </dependencies>
</project>
