/** TLS, secrets and sandboxes. */
package io.vigil.it.security;
