/** Regular expressions that match in linear time. */
package io.vigil.core.regex;
