/** Client libraries and frameworks, on a single server or behind Sentinels. */
package io.vigil.it.clients;
