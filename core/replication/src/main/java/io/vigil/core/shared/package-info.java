/** Replicates ACL users, loaded scripts and group-wide settings. Start with {@code SharedState}. */
package io.vigil.core.shared;
