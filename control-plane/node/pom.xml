<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.gantry</groupId>
        <artifactId>control-plane-parent</artifactId>
        <version>0.5.0</version>
    </parent>

    <artifactId>control-plane</artifactId>
    <name>Gantry control plane: node</name>

    <properties>
        <!-- The tests compute for minutes. -->
        <test.jit>-XX:+TieredCompilation</test.jit>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.gantry</groupId>
            <artifactId>control-plane-managed-services</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>org.elasticmq</groupId>
            <artifactId>elasticmq-rest-sqs_2.13</artifactId>
            <version>${elasticmq.version}</version>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <profiles>
        <profile>
            <!-- A build that skips the tests altogether makes no test-jar either. -->
            <id>with-ecs-tests</id>
            <activation>
                <property>
                    <name>!maven.test.skip</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>io.gantry</groupId>
                    <artifactId>control-plane-ecs</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
