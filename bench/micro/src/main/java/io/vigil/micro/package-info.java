/**
 * JMH benchmarks of the structures that the data lie in, each beside what java.util has for the
 * same work, and of the parser. {@code dev/micro [REGEX]} runs them; they are never tests.
 */
package io.vigil.micro;
