package io.gantry.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every reference to the manual leads to a page and a heading that exist. */
class ManualTest {
    private static final Path ROOT = Path.of("..");
    private static final Path INDEX = ROOT.resolve("docs/README.md");
    private static final Pattern NOT_SOURCE = Pattern.compile("\\..*|target|node_modules|cdk\\.out");
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    private static final Pattern PAGE_PATH = Pattern.compile("https?://\\S+|(docs/[\\w/-]+\\.md(?:#[\\w-]+)?)");

    private record Link(Path source, Path target, String anchor) {
        static Link of(Path source, Path base, String text) {
            String[] parts = text.split("#", 2);
            return new Link(
                    source,
                    parts[0].isEmpty() ? source : base.resolve(parts[0]).normalize(),
                    parts.length == 2 ? parts[1] : "");
        }
    }

    @Test
    void relativeLinksResolve() throws IOException {
        assertLinksResolve(ROOT);
    }

    @Test
    void thePackagedManualsLinksResolve(@TempDir Path target) throws Exception {
        Process copy = new ProcessBuilder("../deploy/package/manual.sh", target.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(copy.getInputStream().readAllBytes(), UTF_8);
        assertThat(copy.waitFor()).as(output).isZero();
        assertLinksResolve(target);
        assertThat(target.resolve("docs/README.md"))
                .content(UTF_8)
                .contains(
                        "[CDK](start/cdk.md)",
                        "examples (in the source tree)",
                        "Architecture (see `ARCHITECTURE.md` in the source tree)");
    }

    private static void assertLinksResolve(Path directory) throws IOException {
        var links = new ArrayList<Link>();
        for (Path page : pages(directory)) {
            links.addAll(links(page));
        }
        assertResolve(links);
    }

    @Test
    void pathsInSourceFilesResolve() throws IOException {
        var links = new ArrayList<Link>();
        for (Path file : files(ROOT)) {
            String text = new String(Files.readAllBytes(file), UTF_8);
            if (text.contains("docs/")) {
                find(PAGE_PATH, text).forEach(path -> links.add(Link.of(file, ROOT, path)));
            }
        }
        assertResolve(links);
    }

    @Test
    void theIndexListsEveryPage() throws IOException {
        assertThat(pages(INDEX.getParent()))
                .filteredOn(page -> !page.equals(INDEX))
                .isNotEmpty()
                .isSubsetOf(links(INDEX).stream().map(Link::target).toList());
    }

    private static void assertResolve(List<Link> links) throws IOException {
        assertThat(links).isNotEmpty();
        var broken = new ArrayList<Link>();
        for (Link link : links) {
            if (!Files.exists(link.target())
                    || !(link.anchor().isEmpty() || anchors(link.target()).contains(link.anchor()))) {
                broken.add(link);
            }
        }
        assertThat(broken).isEmpty();
    }

    private static List<Link> links(Path page) throws IOException {
        return find(RELATIVE_LINK, prose(page).replaceAll("`[^`\n]*`", "")).stream()
                .map(text -> Link.of(page, page.getParent(), text))
                .toList();
    }

    /** As GitHub derives them: a repeated heading gets a number. */
    private static Set<String> anchors(Path page) throws IOException {
        var anchors = new HashSet<String>();
        for (String heading : find(HEADING, prose(page))) {
            String name = heading.toLowerCase(Locale.ROOT)
                    .replaceAll("(?U)[^\\w -]", "")
                    .replace(' ', '-');
            String anchor = name;
            for (int number = 1; !anchors.add(anchor); number++) {
                anchor = name + '-' + number;
            }
        }
        return anchors;
    }

    private static String prose(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?s)```.*?```", "");
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(match -> match.group(1))
                .filter(group -> group != null)
                .toList();
    }

    private static List<Path> pages(Path directory) throws IOException {
        return files(directory).stream()
                .filter(file -> file.toString().endsWith(".md"))
                .toList();
    }

    private static List<Path> files(Path directory) throws IOException {
        var files = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(
                directory,
                entry -> !NOT_SOURCE.matcher(entry.getFileName().toString()).matches())) {
            for (Path entry : entries) {
                if (Files.isDirectory(entry)) {
                    files.addAll(files(entry));
                } else if (Files.isRegularFile(entry)) {
                    files.add(entry);
                }
            }
        }
        return files;
    }
}
