/** Status, the doctor, metrics and the console. */
package io.vigil.it.monitoring;
