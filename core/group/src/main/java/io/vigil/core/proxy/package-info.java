/** {@code vigil proxy}: a relay without data, which finds the primary of a group by itself. */
package io.vigil.core.proxy;
