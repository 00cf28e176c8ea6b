/**
 * Finds a deployment: {@code NodeClient} asks a node, {@code Survey} asks many, and {@code
 * NodeView.neighbours} says whom to ask next. {@code Discovery} goes on until it has read every
 * member, and {@code Monitor} keeps track of the primaries.
 */
package io.vigil.admin.discovery;
