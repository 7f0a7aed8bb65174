/**
 * The object store, which holds bulk data outside the Raft log as immutable blobs. The state names the blobs that are
 * in use. Start with {@code BlobStore}.
 */
@NullMarked
package io.gantry.control.kernel.blob;

import org.jspecify.annotations.NullMarked;
