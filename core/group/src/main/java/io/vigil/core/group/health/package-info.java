/**
 * Health as shown by work. Each node tests its disk, event loop and links, and sends the results as
 * {@link Vitals}. {@link SpareVerdict} and {@link PrimaryVerdict} decide from those of all voters.
 */
package io.vigil.core.group.health;
