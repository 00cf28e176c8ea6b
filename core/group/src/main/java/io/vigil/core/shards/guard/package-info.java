/** A shard's end of the command path: which commands it runs, and what cluster clients see. */
package io.vigil.core.shards.guard;
