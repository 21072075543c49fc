spring:
  cloud:
    gateway:
      globalcors:
        cors-configurations:
          '[/**]':
            allowed-origins: "https://shop.example.com"
            allowed-methods:
              - GET
              - POST
      routes:
        # 认证中心
        - id: auth
          uri: lb://auth-service
          predicates:
            - Path=/auth/**
            - Method=GET,POST
          filters:
            - StripPrefix=1
            - RewritePath=/auth/(?<rest>.*), /$\{rest}
        - id: stock
          uri: lb://stock-service
          order: -1
          predicates: ["Path=/stock/**", "Query=sku, \\d+"]
          filters:
            - name: RequestRateLimiter
              args:
                redis-rate-limiter.replenishRate: 10
                key-resolver: "#{@ipKeyResolver}"
security:
  ignore:
  - /actuator/health
  - /*/v3/api-docs
  status-pages:
    404: /errors/missing.html
    503: /errors/busy.html
  headers: {X-Frame-Options: DENY, X-Trace: ~}
---
spring:
  config:
    activate:
      on-profile: staging
security:
  ignore: []
