/** Topics that notify webhooks. Start with {@link SnsModule}. */
@NullMarked
package io.gantry.control.services.sns;

import org.jspecify.annotations.NullMarked;
