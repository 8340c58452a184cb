package io.fastdp.base.file;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Files that only their owner may read. */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** The attribute with which such a file is created, so that no other user can open it in the meantime. */
    public static FileAttribute<Set<PosixFilePermission>> ownerOnly() {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    }

    /** Creates an empty file in place of any existing one, which another user may have opened. */
    public static Path recreate(Path file) throws IOException {
        Files.deleteIfExists(file);
        return Files.createFile(file, ownerOnly());
    }

    /** Takes other users' access from a file and from its companions, such as {@code NAME.old}, if they exist. */
    public static void restrict(Path file) throws IOException {
        String name = file.getFileName() + ".";
        try (DirectoryStream<Path> found = Files.newDirectoryStream(
                file.toAbsolutePath().resolveSibling("."), each -> (each.getFileName() + ".").startsWith(name))) {
            for (Path each : found) {
                if (Files.isRegularFile(each)) {
                    Files.setPosixFilePermissions(each, ownerOnly().value());
                }
            }
        } catch (NoSuchFileException e) {
            // The directory does not exist before the first start.
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
