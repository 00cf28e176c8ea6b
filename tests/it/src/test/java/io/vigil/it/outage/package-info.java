/** The matrix of client libraries, routes and faults, with Redis as the control. */
package io.vigil.it.outage;
