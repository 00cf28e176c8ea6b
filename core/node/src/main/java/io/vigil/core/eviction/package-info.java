/** Keeps a server within its memory limits: accounting, admission and eviction. */
package io.vigil.core.eviction;
