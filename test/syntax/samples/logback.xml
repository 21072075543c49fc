<?xml version="1.0" encoding="UTF-8"?>
<configuration scan="true" scanPeriod="60 seconds">
  <!-- 日志目录 -->
  <property name="dir" value="${LOG_DIR:-/var/log/shop}"/>
  <appender name="file" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${dir}/shop.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>${dir}/shop.%d{yyyy-MM-dd}.log.gz</fileNamePattern>
      <maxHistory>30</maxHistory>
    </rollingPolicy>
    <encoder>
      <pattern><![CDATA[%d [%thread] <%level> %logger & %msg%n]]></pattern>
    </encoder>
  </appender>
  <logger name="com.example" level='DEBUG' additivity="false">
    <appender-ref ref="file" />
  </logger>
  <root level="INFO">
    <appender-ref ref="file"/>
  </root>
</configuration>
