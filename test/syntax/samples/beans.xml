<?xml version="1.0" encoding="utf-8" standalone="yes"?>
<!DOCTYPE beans [
  <!ENTITY host "db.internal">
]>
<beans xmlns="http://www.springframework.org/schema/beans"
       xmlns:p="http://www.springframework.org/schema/p"
       xmlns:dubbo="http://dubbo.apache.org/schema/dubbo">
	<dubbo:application name="stock" owner="库存组"/>
	<dubbo:protocol name="dubbo" port="20880"></dubbo:protocol>
	<bean id="pool" class="com.zaxxer.hikari.HikariDataSource" p:username="stock">
		<property name="jdbcUrl" value="jdbc:mysql://&host;:3306/stock?useSSL=false&amp;charset=utf8"/>
		<property name="connectionTestQuery">
			<value>SELECT 1 WHERE 1 &lt; 2 &#x26;&#38; 2 > 1</value>
		</property>
	</bean>
	<!-- <bean id="old" class="com.example.OldPool"/> -->
</beans>
