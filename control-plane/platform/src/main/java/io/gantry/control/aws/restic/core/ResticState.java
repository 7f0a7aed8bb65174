package io.gantry.control.aws.restic.core;

import io.gantry.common.check.Check;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares the restic repositories of an account and region, and their files. */
public final class ResticState {
    public static final String CONFIG = "config";
    public static final String NOT_FOUND = "RepositoryNotFound";
    public static final String ALREADY_INITIALIZED = "RepositoryAlreadyInitialized";
    private static final String SECRET_VERSION = "1";

    /**
     * A repository. The token that signs its workers' credentials, and its password, are in {@link EncryptedValues}.
     *
     * @param bytes the size of all its files
     */
    public record Repository(String name, long bytes) {}

    /**
     * A file of a repository.
     *
     * @param id the repository's name, a slash and the path, such as {@code data/<SHA-256>}
     */
    public record RepositoryFile(String id, Content content) {}

    /** Creates a repository, unless it exists. */
    public record CreateRepository(String name, EncryptedValues.Value secret) implements Command {}

    /** Removes the files of an interrupted {@code restic init}, whose key would not match. */
    public record InitializeRepository(String name) implements Command {}

    /** Deletes a repository with its files, if it exists. */
    public record DeleteRepository(String name) implements Command {}

    /** Stores a file. Only the configuration cannot be stored again. */
    public record PutFile(String repository, String path, Content content) implements Command {}

    /** Deletes a file, if it exists. */
    public record DeleteFile(String repository, String path) implements Command {}

    public static final Table<String, Repository> REPOSITORIES =
            Table.of("restic.repositories", Repository.class, Repository::name);
    public static final Table<String, RepositoryFile> FILES =
            Table.of("restic.files", RepositoryFile.class, RepositoryFile::id);

    private static final StoredItem.Kind SNAPSHOTS = new StoredItem.Kind(
            "Snapshots and recovery points of volumes and file systems",
            "they share their data; delete all of them before you take new ones");

    private ResticState() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(REPOSITORIES, FILES)
                .command("restic.create", FeatureLevel.V2, CreateRepository.class, ResticState::create)
                .command("restic.initialize", FeatureLevel.V2, InitializeRepository.class, ResticState::initialize)
                .command("restic.delete", FeatureLevel.V2, DeleteRepository.class, ResticState::delete)
                .command("restic.putFile", FeatureLevel.V2, PutFile.class, ResticState::put)
                .command("restic.deleteFile", FeatureLevel.V2, DeleteFile.class, ResticState::deleteFile);
    }

    /** The id of the encrypted value with a repository's token and password. */
    public static String secretId(String repository) {
        return EncryptedValues.id(owner(repository), SECRET_VERSION);
    }

    public static @Nullable RepositoryFile file(View state, String repository, String path) {
        return state.get(FILES, repository + '/' + path);
    }

    /** The files whose paths start with a prefix. */
    public static Stream<RepositoryFile> files(View state, String repository, String prefix) {
        String start = repository + '/' + prefix;
        return state.get(FILES)
                .streamFrom(start)
                .map(Map.Entry::getValue)
                .takeWhile(file -> file.id().startsWith(start));
    }

    /** The repositories, which are named after their volumes and file systems. */
    public static Stream<StoredItem> items(View state) {
        return state.get(REPOSITORIES)
                .values()
                .map(repository -> StoredItem.of(
                        SNAPSHOTS,
                        repository.name(),
                        files(state, repository.name(), "").map(RepositoryFile::content)));
    }

    private static String owner(String repository) {
        return REPOSITORIES.name() + '/' + repository;
    }

    private static Reply create(Tx tx, CreateRepository create) {
        if (tx.get(REPOSITORIES, create.name()) != null) {
            return Reply.DONE;
        }
        tx.put(REPOSITORIES, new Repository(create.name(), 0));
        return tx.apply(new EncryptedValues.UpdateValues(
                owner(create.name()), List.of(create.secret()), List.of(SECRET_VERSION)));
    }

    private static Reply initialize(Tx tx, InitializeRepository initialize) {
        if (file(tx, initialize.name(), CONFIG) != null) {
            return alreadyInitialized();
        }
        removeFiles(tx, initialize.name());
        return Reply.DONE;
    }

    private static Reply delete(Tx tx, DeleteRepository delete) {
        removeFiles(tx, delete.name());
        tx.remove(REPOSITORIES, delete.name());
        return tx.apply(EncryptedValues.deletion(owner(delete.name())));
    }

    private static Reply put(Tx tx, PutFile put) {
        if (tx.get(REPOSITORIES, put.repository()) == null) {
            return new Reply.Rejected(NOT_FOUND, "The repository has been deleted.");
        }
        if (!put.content().canCommit(tx)) {
            return new Reply.Rejected("RequestTimeout", "The upload took too long.");
        }
        RepositoryFile old = file(tx, put.repository(), put.path());
        if (old != null && put.path().equals(CONFIG)) {
            return alreadyInitialized();
        }
        tx.put(FILES, new RepositoryFile(put.repository() + '/' + put.path(), put.content()));
        addBytes(
                tx,
                put.repository(),
                put.content().size() - (old == null ? 0 : old.content().size()));
        return Reply.DONE;
    }

    private static Reply deleteFile(Tx tx, DeleteFile delete) {
        RepositoryFile file = file(tx, delete.repository(), delete.path());
        if (file != null) {
            remove(tx, delete.repository(), file);
        }
        return Reply.DONE;
    }

    private static void removeFiles(Tx tx, String repository) {
        files(tx, repository, "").toList().forEach(file -> remove(tx, repository, file));
    }

    private static void remove(Tx tx, String repository, RepositoryFile file) {
        tx.remove(FILES, file.id());
        addBytes(tx, repository, -file.content().size());
    }

    private static void addBytes(Tx tx, String name, long bytes) {
        Repository old = Check.present(tx.get(REPOSITORIES, name), name);
        tx.put(REPOSITORIES, new Repository(name, old.bytes() + bytes));
    }

    private static Reply alreadyInitialized() {
        return new Reply.Rejected(ALREADY_INITIALIZED, "The repository is already initialized.");
    }
}
