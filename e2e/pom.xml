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

    <artifactId>e2e</artifactId>
    <name>Gantry end-to-end tests</name>

    <dependencies>
        <dependency>
            <groupId>io.gantry</groupId>
            <artifactId>launcher</artifactId>
        </dependency>
        <dependency>
            <!-- The tests run the distribution, so it is built first. -->
            <groupId>io.gantry</groupId>
            <artifactId>deploy</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
        </dependency>
        <dependency>
            <groupId>org.testcontainers</groupId>
            <artifactId>testcontainers</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <skipIfEmpty>true</skipIfEmpty>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <systemPropertyVariables>
                        <logback.configurationFile>logback-test.xml</logback.configurationFile>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <configuration>
                    <argLine>${test.jvm}</argLine>
                    <systemPropertyVariables>
                        <logback.configurationFile>logback-test.xml</logback.configurationFile>
                        <gantry.distribution>${project.parent.basedir}/deploy/target/gantry</gantry.distribution>
                        <gantry.script>${project.basedir}/../gantry</gantry.script>
                        <!-- What is sent twice behind the SDK's back nobody can account for. -->
                        <sun.net.http.retryPost>false</sun.net.http.retryPost>
                    </systemPropertyVariables>
                    <!-- Testcontainers' reaper and its checks would pull images from a registry. -->
                    <environmentVariables>
                        <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                        <TESTCONTAINERS_CHECKS_DISABLE>true</TESTCONTAINERS_CHECKS_DISABLE>
                        <!-- Where ports are published, also if this runs in a container itself. -->
                        <TESTCONTAINERS_HOST_OVERRIDE>127.0.0.1</TESTCONTAINERS_HOST_OVERRIDE>
                    </environmentVariables>
                </configuration>
                <executions>
                    <execution>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- The tests of stacks and managed services mostly wait, so they run beside other tests.
                 In other suites they cannot, because they restart the shared installation there. -->
            <id>default-suite</id>
            <activation>
                <property>
                    <name>!groups</name>
                </property>
            </activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-failsafe-plugin</artifactId>
                        <configuration>
                            <properties>
                                <configurationParameters>
                                    junit.jupiter.execution.parallel.enabled=true
                                    junit.jupiter.execution.parallel.config.executor-service=FORK_JOIN_POOL
                                    junit.jupiter.execution.parallel.config.strategy=fixed
                                    junit.jupiter.execution.parallel.config.fixed.parallelism=4
                                    junit.jupiter.execution.parallel.config.fixed.max-pool-size=4
                                </configurationParameters>
                            </properties>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- A build that skips the tests altogether makes no test-jar either. -->
            <id>with-tests</id>
            <activation>
                <property>
                    <name>!maven.test.skip</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>io.gantry</groupId>
                    <artifactId>common</artifactId>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
