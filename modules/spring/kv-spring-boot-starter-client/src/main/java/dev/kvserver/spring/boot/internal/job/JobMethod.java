package dev.kvserver.spring.boot.internal.job;

import java.lang.reflect.Method;

import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/**
 * A scheduled method of a bean that only runs on the leader.
 *
 * @param name the name of the job
 * @param role the role whose leader runs it
 * @param repeatable whether an unfinished turn is repeated
 * @param bean the proxy of the bean
 * @param method the method of the bean's class
 */
record JobMethod(String name, String role, boolean repeatable, Object bean, Method method) {

	/**
	 * Whether a task may call this method. A task only tells the name that the Actuator
	 * shows, which has the class of the proxy if the method is reactive.
	 */
	boolean matches(Runnable task) {
		String text = task.toString();
		Class<?> proxy = this.bean.getClass();
		return text.equals(ClassUtils.getQualifiedMethodName(this.method, proxy))
				|| text.equals(ClassUtils.getQualifiedMethodName(AopUtils.selectInvocableMethod(this.method, proxy)));
	}

}
