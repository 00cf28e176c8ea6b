/** CLUSTER and its subcommands. */
package io.vigil.core.cluster.commands;
