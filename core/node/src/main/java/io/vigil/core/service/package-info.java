/** A node as a process serves it: listeners, TLS setup, health and metrics. */
package io.vigil.core.service;
