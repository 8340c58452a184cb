package io.fastdp.base.http;

/** The status code and the whole body of an HTTP response. */
public record HttpReply(int status, String body) {
    public boolean isSuccess() {
        return status >= 200 && status < 300;
    }
}
