/** The commands that a Sentinel serves. */
package io.vigil.core.sentinel.command;
