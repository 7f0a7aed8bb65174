/**
 * Fetches what containers need before they are created: secrets, environment files and registry logins. They come from
 * services that speak AWS's protocols, with the credentials of the task's execution role, or from directories that the
 * operator allows. The entry type is {@link io.gantry.worker.lookup.Lookups}.
 */
@NullMarked
package io.gantry.worker.lookup;

import org.jspecify.annotations.NullMarked;
