/**
 * Finds a deployment: {@code NodeClient} asks a node, {@code NodeView.neighbours} says whom to ask
 * next, and {@code Survey} walks from node to node. {@code Discovery} reads every member in one
 * walk, and {@code Monitor} repeats the walk to keep track of the primaries.
 */
package io.vigil.admin.discovery;
