/** Standby sites. */
package io.vigil.it.sites;
