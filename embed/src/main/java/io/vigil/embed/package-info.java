/**
 * Embeds a Vigil server, Sentinel group or cluster in a Java program, on real sockets. No
 * process-wide state is changed, and {@code close()} releases all resources.
 */
package io.vigil.embed;
