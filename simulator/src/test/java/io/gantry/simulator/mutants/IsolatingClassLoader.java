package io.gantry.simulator.mutants;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/** Loads its own copy of all Gantry classes, some of them mutated, and shares the libraries. */
final class IsolatingClassLoader extends ClassLoader {
    private static final String OURS = "io.gantry.";

    private final Map<String, byte[]> changed;

    /** Takes the bytecode of the mutated classes, by name. */
    IsolatingClassLoader(Map<String, byte[]> changed) {
        super(IsolatingClassLoader.class.getClassLoader());
        this.changed = Map.copyOf(changed);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OURS)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            return known == null ? findClass(name) : known;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] bytes = changed.get(name);
        if (bytes == null) {
            bytes = read(name);
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    private byte[] read(String name) throws ClassNotFoundException {
        try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            return file.readAllBytes();
        } catch (IOException broken) {
            throw new ClassNotFoundException(name, broken);
        }
    }
}
