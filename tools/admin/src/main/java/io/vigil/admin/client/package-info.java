/** A blocking client, for the tools and the doctor. */
package io.vigil.admin.client;
