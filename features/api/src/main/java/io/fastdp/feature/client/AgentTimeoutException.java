package io.fastdp.feature.client;

import java.io.IOException;

/** A request to the agent timed out. The message is meant for the operator. */
public final class AgentTimeoutException extends IOException {
    private static final long serialVersionUID = 1;

    AgentTimeoutException(String line, Throwable cause) {
        super(line, cause);
    }
}
