/**
 * A self-managed group: data nodes in strong mode that find each other, watch their primary and
 * elect its successor without Sentinels. {@link io.vigil.core.group.Group} is the entry point.
 */
package io.vigil.core.group;
