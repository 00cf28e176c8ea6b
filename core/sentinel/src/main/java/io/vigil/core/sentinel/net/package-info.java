/** Host names, replies and the messages that Sentinels publish. */
package io.vigil.core.sentinel.net;
