package io.fastdp.tests.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A page of the manual, or a part of one, as the source of the commands that a test runs. */
public final class Page {
    private static final Pattern COMMANDS =
            Pattern.compile("^ *```sh\n(.*?)^ *```$", Pattern.MULTILINE | Pattern.DOTALL);

    /** A fenced block of shell commands, and the text between it and the previous one. */
    public record Block(String introduction, String commands) {}

    private final String file;
    private final String text;

    private Page(String file, String text) {
        this.file = file;
        this.text = text;
    }

    /** Reads a page by its path in the repository. */
    public static Page read(String file) throws IOException {
        return new Page(file, Files.readString(Environment.installation().resolveSibling(file)));
    }

    /** Returns the part that begins with this heading. */
    public Page from(String heading) {
        return new Page(file, text.substring(indexOfOnly("\n## " + heading + "\n")));
    }

    /** Returns the part that precedes this heading. */
    public Page before(String heading) {
        return new Page(file, text.substring(0, indexOfOnly("\n## " + heading + "\n")));
    }

    /** Returns the page with one text replaced. Fails unless the text occurs exactly once. */
    public Page replacing(String old, String replacement) {
        int start = indexOfOnly(old);
        return new Page(file, text.substring(0, start) + replacement + text.substring(start + old.length()));
    }

    private int indexOfOnly(String part) {
        assertThat(text).as(file).containsOnlyOnce(part);
        return text.indexOf(part);
    }

    public List<Block> blocks() {
        List<Block> blocks = new ArrayList<>();
        Matcher block = COMMANDS.matcher(text);
        for (int previous = 0; block.find(); previous = block.end()) {
            blocks.add(new Block(text.substring(previous, block.start()), block.group(1)));
        }
        assertThat(blocks).as("blocks of commands in " + file).isNotEmpty();
        return blocks;
    }
}
