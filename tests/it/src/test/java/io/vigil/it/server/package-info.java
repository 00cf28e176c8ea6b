/** One server's start, configuration and connections. */
package io.vigil.it.server;
