package io.gantry.control.services.ecs.core.command;

import io.gantry.control.kernel.state.Command;

/** A command of ECS. The stored names are in {@code EcsState}. */
public sealed interface EcsCommand extends Command
        permits ClusterCommand, DefinitionCommand, TaskCommand, InstanceCommand, ServiceCommand, DaemonCommand {}
