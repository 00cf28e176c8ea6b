/** The sections of INFO that span several subsystems. */
package io.vigil.core.info;
