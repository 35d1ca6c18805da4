<?xml version="1.0" encoding="UTF-8"?>
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
		xmlns:aop="http://www.springframework.org/schema/aop" xmlns:cache="http://www.springframework.org/schema/cache"
		xsi:schemaLocation="http://www.springframework.org/schema/beans https://www.springframework.org/schema/beans/spring-beans.xsd
			http://www.springframework.org/schema/aop https://www.springframework.org/schema/aop/spring-aop.xsd
			http://www.springframework.org/schema/cache https://www.springframework.org/schema/cache/spring-cache.xsd">

	<cache:advice id="advice">
		<cache:caching cache="advised" cache-manager="cacheManager" key="#id">
			<cache:cacheable method="find"/>
			<cache:cache-put method="replace"/>
			<cache:cache-evict method="remove"/>
		</cache:caching>
	</cache:advice>

	<aop:config>
		<aop:advisor advice-ref="advice" pointcut="bean(advised)"/>
	</aop:config>

	<bean id="advised" class="com.example.caches.CachesControlTests$Advised"/>

</beans>
