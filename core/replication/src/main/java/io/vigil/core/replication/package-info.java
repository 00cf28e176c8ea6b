/**
 * Settings and formats that both ends of a replication link share. The subpackages move the bytes;
 * {@code role} decides who sends them to whom.
 */
package io.vigil.core.replication;
