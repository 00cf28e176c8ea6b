/** Lets clients that are configured for Sentinel use the nodes of a group as their Sentinels. */
package io.vigil.core.group.sentinel;
