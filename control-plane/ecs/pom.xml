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

    <artifactId>control-plane-ecs</artifactId>
    <name>Gantry control plane: ECS</name>

    <properties>
        <!-- The tests compute in virtual time, long enough for the optimizing compiler to pay off. -->
        <test.jit>-XX:+TieredCompilation</test.jit>
        <test.gc>-XX:+UseParallelGC</test.gc>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.gantry</groupId>
            <artifactId>control-plane-infrastructure-services</artifactId>
            <version>${project.version}</version>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <properties>
                        <!-- Not in a resource, which would also apply to the modules that use the test-jar. -->
                        <configurationParameters>
                            junit.jupiter.execution.parallel.enabled=true
                            junit.jupiter.execution.parallel.mode.classes.default=concurrent
                        </configurationParameters>
                    </properties>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
