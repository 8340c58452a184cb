package io.fastdp.base.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;

/** Text is not well-formed JSON. The message gives the reason without the position. */
public final class JsonSyntaxException extends IOException {
    private static final long serialVersionUID = 1L;

    JsonSyntaxException(JsonProcessingException cause) {
        super(cause.getOriginalMessage(), cause);
    }
}
