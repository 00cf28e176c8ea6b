/** Startup, periodic tasks, role changes and shutdown. */
package io.vigil.core.lifecycle;
