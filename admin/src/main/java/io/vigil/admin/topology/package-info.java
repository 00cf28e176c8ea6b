/** Finds the primaries of a deployment from any one of its nodes, and keeps track of them. */
package io.vigil.admin.topology;
