/** The allocator, which divides large byte arrays into blocks (ADR 1). */
package io.vigil.core.memory;
