/** Tells workers about volumes and snapshots, and reconciles them on the leader. */
@NullMarked
package io.gantry.control.services.ebs.controller;

import org.jspecify.annotations.NullMarked;
