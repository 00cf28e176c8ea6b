/** A JUnit extension that manages embedded Vigil servers, Sentinel groups and clusters. */
package io.vigil.junit;
