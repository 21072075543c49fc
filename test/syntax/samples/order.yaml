# 订单服务
server:
  port: ${PORT:8080}
  servlet:
    context-path: /order
  tomcat:
    threads: {max: 200, min-spare: 10}

spring:
  application:
    name: order-service
  datasource:
    url: jdbc:mysql://db.internal:3306/orders?useSSL=false&serverTimezone=Asia/Shanghai
    username: order
    password: "Ex4mple!#pass"   # rotated monthly
    hikari:
      maximum-pool-size: 20
      connection-test-query: SELECT 1
  data:
    redis:
      cluster:
        nodes: [10.0.0.1:6379, 10.0.0.2:6379, "10.0.0.3:6379"]
      timeout: 2s
  jackson:
    date-format: yyyy-MM-dd HH:mm:ss
    time-zone: GMT+8

mybatis-plus:
  mapper-locations: classpath*:mapper/**/*.xml
management:
  endpoints:
    web:
      exposure:
        include: '*'
logging:
  level:
    root: INFO
    com.example.order: debug
  pattern:
    console: "%d{HH:mm:ss} [%thread] %-5level %logger{36} - %msg%n"
order:
  greeting: 您好，欢迎光临：请先登录
  export-dir: 'C:\exports\orders'
  id-pattern: "^\\d{4}-[A-Z]+\\t\u00e9$"
  retry: on
  cron: 0 0/5 * * * ?
