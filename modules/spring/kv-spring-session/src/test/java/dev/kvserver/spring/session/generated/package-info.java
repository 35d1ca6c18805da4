/**
 * Generated programs, for which Tomcat's own sessions are the control. Start reading at
 * {@code GeneratedSessionTests}.
 */
package dev.kvserver.spring.session.generated;
