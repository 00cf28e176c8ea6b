/** The path of a command through a server: guards, execution, effects and statistics. */
package io.vigil.core.execution;
