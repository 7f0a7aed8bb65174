/** AWS Identity and Access Management: the users, roles and policies of each account. */
@NullMarked
package io.gantry.control.services.iam;

import org.jspecify.annotations.NullMarked;
