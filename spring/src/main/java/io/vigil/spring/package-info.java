/**
 * The Spring Boot starter: {@code vigil.nodes} connects an application to a group, and {@link
 * io.vigil.spring.EmbeddedVigil} runs Vigil in its tests.
 */
package io.vigil.spring;
