/**
 * Finds a deployment from any one of its nodes. {@code Discovery} reads every member once, and
 * {@code Monitor} keeps track of the primaries. Both, and the tools that are given their nodes,
 * read INFO through {@code NodeView} and CLUSTER NODES through {@code NodeLine}.
 */
package io.vigil.admin.discovery;
