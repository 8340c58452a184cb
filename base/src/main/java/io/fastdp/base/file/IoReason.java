package io.fastdp.base.file;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/**
 * Turns an {@link IOException} into a short reason for an operator, such as why a file could not be read. Stateless.
 */
public final class IoReason {
    private IoReason() {}

    /** The reason without a full stop. Contains a file name only if it differs from the requested one. */
    public static String of(IOException failure) {
        String message = failure.getMessage() == null ? "" : failure.getMessage();
        if (failure instanceof AccessDeniedException) {
            return "permission denied: run as root";
        }
        if (failure instanceof NoSuchFileException) {
            return "there is no " + message;
        }
        if (failure instanceof FileAlreadyExistsException) {
            return message + " is not a directory";
        }
        if (failure instanceof UnknownHostException) {
            return "no such host";
        }
        if (failure instanceof CharacterCodingException) {
            return "it is not UTF-8 text";
        }
        if (failure instanceof ClosedByInterruptException) {
            return "the operation was interrupted";
        }
        boolean plain = failure instanceof FileSystemException
                || failure instanceof FileNotFoundException
                || failure.getClass() == IOException.class;
        return plain && !message.isEmpty() ? message : failure.toString();
    }
}
