/** Parses the JSON of manifests and lifecycle policies. */
@NullMarked
package io.gantry.control.services.ecr.document;

import org.jspecify.annotations.NullMarked;
