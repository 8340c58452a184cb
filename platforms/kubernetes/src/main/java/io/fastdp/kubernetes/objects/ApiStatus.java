package io.fastdp.kubernetes.objects;

import io.fastdp.base.json.JsonRecord;

/** The Status object with which the API server reports an error. Immutable. */
public record ApiStatus(int code, String message) implements JsonRecord {}
