package io.fastdp.base.json;

import java.io.IOException;
import tools.jackson.core.JacksonException;

/** Text is not well-formed JSON. The message gives the reason without the position. */
public final class JsonSyntaxException extends IOException {
    private static final long serialVersionUID = 1L;

    public JsonSyntaxException(JacksonException cause) {
        super(cause.getOriginalMessage(), cause);
    }
}
